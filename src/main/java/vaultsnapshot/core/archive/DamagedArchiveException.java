package vaultsnapshot.core.archive;

import vaultsnapshot.core.errors.ExplainedException;

/** The snapshot archive is incomplete or damaged. The message never quotes its content. */
public final class DamagedArchiveException extends ExplainedException {
  /** Creates a failure that a new download can fix. */
  public DamagedArchiveException(String problem) {
    super("Snapshot is damaged: " + problem, true, null);
  }
}
