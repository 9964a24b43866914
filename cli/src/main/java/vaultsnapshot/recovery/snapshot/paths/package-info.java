/**
 * Translates the paths that users copy from a browser, a policy or an error message to the paths of
 * items. Start at {@link vaultsnapshot.recovery.snapshot.paths.PathCorrector}.
 */
@NullMarked
package vaultsnapshot.recovery.snapshot.paths;

import org.jspecify.annotations.NullMarked;
