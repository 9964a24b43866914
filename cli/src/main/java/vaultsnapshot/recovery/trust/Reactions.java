package vaultsnapshot.recovery.trust;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Note;

/** Does what {@link Reaction}'s table says for one command. */
record Reactions(Use use, CheckDialog dialog) {

  /** Records a finding, and then warns, asks or fails. */
  void apply(SnapshotChecks checks, Check check, Finding finding)
      throws IOException, InterruptedException {
    checks.put(check, finding);
    switch (Reaction.of(use, finding.result())) {
      case NOT_CHECKED, CANNOT_OPEN ->
          throw new IllegalStateException(
              "The table in Reaction says that %s never finds %s".formatted(use, finding.result()));
      case ACCEPT, NO_PAUSE, COPY_OR_MOVE -> {}
      case WARN, WARN_NO_PAUSE -> dialog.warn(finding.warning().orElseThrow());
      case ASK -> dialog.confirm(checks.location(), finding.warning().orElseThrow());
      case REFUSE -> throw dialog.refusal(checks.location(), finding.result());
    }
  }

  List<Note> warningsAbout(SnapshotChecks checks) {
    return Stream.of(Check.values())
        .map(checks::get)
        .filter(finding -> Reaction.of(use, finding.result()).showsWarning())
        .flatMap(finding -> finding.warning().stream())
        .toList();
  }
}
