package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;

/** What the user has decided at a {@link Menu}. */
public sealed interface Answer {

  enum Simple implements Answer {
    YES,
    NO,
    QUIT,
    /** The user has typed too many invalid answers in a row. */
    TOO_MANY_TYPOS,
    /** The user has excluded paths, and the narrowed plan needs its own answer. */
    PATHS_EXCLUDED
  }

  /** The user wants to see another plan instead. */
  sealed interface OtherPlan extends Answer, ReviewOutcome {}

  /** The user wants to search these snapshots, which a typed time, if any, has already limited. */
  record SearchOlder(OlderSnapshots snapshots, boolean isTimeTyped) implements OtherPlan {

    /** Returns the snapshot that {@code --snapshot} would select for the typed time. */
    public Optional<SnapshotHistory.Entry> snapshotAtTypedTime()
        throws IOException, InterruptedException {
      return isTimeTyped
          ? snapshots.entries().stream().filter(entry -> !entry.isPreRestoreBackup()).findFirst()
          : Optional.empty();
    }
  }

  /** The user wants only these fields of a KV secret. */
  record ChosenFields(List<String> names, boolean wantsAllMissingFields) implements OtherPlan {
    public RecoveryRequest applyTo(RecoveryRequest request) {
      return request.withFields(names, wantsAllMissingFields);
    }
  }

  /** The user wants the version of a KV secret that this request selects. */
  record ChosenVersion(RecoveryRequest request) implements OtherPlan {}
}
