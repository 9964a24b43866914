/**
 * Failures that a user can fix. Their messages say what failed, why, and what to do. Start reading
 * at {@code ExplainedException}.
 */
@NullMarked
package vaultsnapshot.core.errors;

import org.jspecify.annotations.NullMarked;
