package vaultsnapshot.cli.revert;

import java.util.List;

/**
 * One step in reverting a run.
 *
 * @param commands the commands to paste, each of which starts with a line break
 */
record RevertStep(String introduction, List<String> commands) {}
