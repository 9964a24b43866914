package vaultsnapshot.recovery.trust;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Note;

/** Does what {@link Reaction}'s table says for one command. */
record Reactions(Use use, CheckDialog dialog) {
  boolean ignores(Result result) {
    return Reaction.of(use, result) == Reaction.GO_ON;
  }

  /** Records a finding, and then warns, asks or fails. */
  void apply(SnapshotChecks checks, Check check, Finding finding)
      throws IOException, InterruptedException {
    checks.put(check, finding);
    switch (Reaction.of(use, finding.result())) {
      // The restore's own comparison asks, because its options can give the answer.
      case GO_ON, COPY_OR_MOVE -> {}
      case WARN -> dialog.warn(finding.warning().orElseThrow());
      case ASK -> dialog.confirm(checks.location(), finding.warning().orElseThrow());
      case REFUSE -> throw dialog.refusal(checks.location(), finding.result());
    }
  }

  List<Note> warningsAbout(SnapshotChecks checks) {
    return Stream.of(Check.values())
        .map(checks::get)
        .filter(finding -> !ignores(finding.result()))
        .flatMap(finding -> finding.warning().stream())
        .toList();
  }
}
