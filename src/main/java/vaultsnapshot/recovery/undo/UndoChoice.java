package vaultsnapshot.recovery.undo;

import java.util.List;

/**
 * Which changes the user wants to take back. Paths are as the user types them.
 *
 * @param paths items and folders, as for {@code diff --path}
 * @param lines the paths of single lines of {@code diff}. Without these and {@code paths}, all
 *     count
 * @param oldCredentials the items whose credentials go back too
 */
public record UndoChoice(
    List<String> paths, List<String> lines, List<String> excluded, List<String> oldCredentials) {}
