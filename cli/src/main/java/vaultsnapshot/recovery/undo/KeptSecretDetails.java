package vaultsnapshot.recovery.undo;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.write.api.NewerVersion;

/** The versions and times with which a plan explains a {@link SecretDecision}'s reason. */
final class KeptSecretDetails {
  private KeptSecretDetails() {}

  /**
   * Returns the details that {@link MergeSkipReason} describes.
   *
   * @param isAtSamePath whether its mount hasn't moved, so that a printed command finds the secret
   */
  static List<String> of(MergeSkipReason reason, SecretTimeline timeline, boolean isAtSamePath) {
    return switch (reason) {
      case ROLLED_BACK, WRITTEN_BEFORE_START -> {
        NewerVersion version = new NewerVersion(startVersion(timeline));
        boolean isLost = timeline.atStart().valueHash().equals(SecretState.UNREAD_HASH);
        yield isAtSamePath && !isLost ? version.noteValues() : version.noteValuesWithoutCommands();
      }
      case START_VERSION_DESTROYED ->
          List.of(
              Long.toString(startVersion(timeline).number()),
              format(startVersion(timeline).writtenAt()),
              Boolean.toString(timeline.firstValue().isPresent()));
      case DELETED_BEFORE_START -> List.of(format(timeline.beforeStart().getLast().time()));
      case WRITTEN_AFTER_END -> timesOf(timeline.afterEnd());
      case RANGE_EVICTED -> List.of();
      default -> timesOf(timeline.writesAt(timeline.window()::isOutside));
    };
  }

  private static KvVersion startVersion(SecretTimeline timeline) {
    return timeline.beforeStart().getLast().version();
  }

  private static List<String> timesOf(List<SecretTimeline.Write> writes) {
    return writes.stream().map(write -> format(write.time())).toList();
  }

  static String format(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
