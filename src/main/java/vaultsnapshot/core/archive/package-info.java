/**
 * Reads and verifies snapshot archives. Start reading at {@link
 * vaultsnapshot.core.archive.ArchiveVerifier}.
 */
@NullMarked
package vaultsnapshot.core.archive;

import org.jspecify.annotations.NullMarked;
