package vaultsnapshot.cli.plan.notes;

import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.recovery.plan.NoteValues.RetainedVersionNote;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** The wording for a KV secret that is skipped, because the user may want a newer version of it. */
final class NewerVersionTexts {
  private NewerVersionTexts() {}

  static String deletedSecret(NoteRenderer renderer) {
    return "This secret is deleted, but Vault still has version %s, which was written after the snapshot%s. That may be a good edit, such as a rotation, or the bad write.%s\nTo write the snapshot's older value instead, if it has one, %s"
        .formatted(
            renderer.quotedValue(0),
            timeOfOneVersion(renderer),
            getVersionBackAdvice(renderer),
            renderer
                .suggester()
                .withSparedSecrets(List.of())
                .recoverItemsAdvice(renderer.groupedItems()));
  }

  static String writtenBeforeStart(NoteRenderer renderer) {
    return "version %s%s is newer than the snapshot, but older than your start time, so it may be a good edit, such as a rotation, or the incident's first write"
        .formatted(renderer.quotedValue(0), timeOfOneVersion(renderer));
  }

  static String rolledBack(NoteRenderer renderer) {
    return "version %s%s was current at your start time, but the secret is back at an older value, which may be a stale write or a repair"
        .formatted(renderer.quotedValue(0), timeOfOneVersion(renderer));
  }

  /** Several secrets share one message, although each was written at its own time. */
  private static String timeOfOneVersion(NoteRenderer renderer) {
    return renderer.groupedItems().size() == 1 ? " (at " + renderer.quotedValue(3) + ")" : "";
  }

  /** Starts with a line break. It is empty if no command is needed, or none is known to work. */
  static String getVersionBackAdvice(NoteRenderer renderer) {
    String commands =
        renderer.groupedItems().stream()
            .map(secret -> commandsFor(secret, renderer))
            .collect(Collectors.joining());
    return commands.isEmpty()
        ? ""
        : "\nTo get version %s back, run:%s".formatted(renderer.quotedValue(0), commands);
  }

  /** Unlike {@code vault kv rollback}, {@code recover} asks before it evicts a version. */
  private static String commandsFor(FullPath secret, NoteRenderer renderer) {
    RetainedVersionNote version = RetainedVersionNote.of(renderer.note());
    String commands = "";
    if (version.needsUndelete()) {
      commands +=
          renderer.vaultCommand(
              "kv undelete -versions=" + renderer.quotedValue(0),
              renderer.suggester().quotedPath(secret));
    }
    if (version.needsRollback()) {
      commands +=
          renderer
              .suggester()
              .commandRenderer()
              .render(SuggestedRecover.ofLiveVersion(secret, renderer.note().numberAt(0)))
              .orElse("");
    }
    return commands;
  }
}
