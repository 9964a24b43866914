package vaultsnapshot.cli.revert;

import java.util.List;

/**
 * One step in reverting a run.
 *
 * @param commands the commands to paste, each of which starts with a line break
 * @param fileNotes the paragraphs that precede the step in {@code revert.txt}
 */
record RevertStep(String introduction, List<String> commands, List<String> fileNotes) {
  RevertStep(String introduction, List<String> commands) {
    this(introduction, commands, List.of());
  }
}
