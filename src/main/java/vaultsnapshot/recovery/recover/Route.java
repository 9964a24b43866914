package vaultsnapshot.recovery.recover;

import vaultsnapshot.recovery.snapshot.Engine;

/** The way by which a typed path comes back. {@link Router} chooses it once for each path. */
sealed interface Route {
  /**
   * Through Vault's API, while the clients go on working.
   *
   * @param alternative what may replace the API if another path needs a pause, or with {@code
   *     --exact}. The planners decide for each item
   */
  record Online(Engine engine, PauseAlternative alternative) implements Route {}

  /** As the stored records of its items, in a pause. */
  record Records(Engine engine) implements Route {}

  /** With all records of its engine, in a pause. */
  record WholeEngine(Engine engine) implements Route {}

  /** Not at all. No other snapshot would help. */
  record Refused(String reason) implements Route {}

  /**
   * Not from this snapshot, which lacks the engine or its data. An older one may have it. The other
   * routes find out while they read that the engine lacks a single item.
   */
  record Absent(String reason) implements Route {}

  enum PauseAlternative {
    /** The API is exact. */
    NOTHING,
    /** The records of the items that would get other IDs, or that the API can't write. */
    RECORDS,
    /** The whole engine if it was disabled. */
    WHOLE,
    /** The whole engine if it was disabled, and otherwise the records. */
    WHOLE_OR_RECORDS
  }
}
