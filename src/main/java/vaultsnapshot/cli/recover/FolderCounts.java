package vaultsnapshot.cli.recover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.core.text.Printable;

/** Shortens a long list of missing items to their folders, so that the warnings stay in sight. */
enum FolderCounts {
  NEVER,
  IF_LONG;

  private static final int MAX_LINES = 20;

  /**
   * The lines that replace some paths.
   *
   * @param replaced these need no line of their own
   */
  record Summary(Set<String> replaced, String lines) {}

  /**
   * @param paths only those about which the plan has nothing else to say
   */
  Summary summarize(Collection<String> paths) {
    if (this == NEVER || paths.size() <= MAX_LINES) {
      return new Summary(Set.of(), "");
    }
    Map<String, List<String>> folders = byFolder(paths, 1);
    for (int depth = 2; ; depth++) {
      Map<String, List<String>> deeper = byFolder(paths, depth);
      if (deeper.size() > MAX_LINES || deeper.keySet().equals(folders.keySet())) {
        break;
      }
      folders = deeper;
    }
    Set<String> replaced = new HashSet<>();
    StringBuilder lines = new StringBuilder();
    folders.forEach((folder, items) -> {
      if (items.size() > 1) {
        replaced.addAll(items);
        lines.append("  %s (%d items)\n".formatted(Printable.line(folder), items.size()));
      }
    });
    return new Summary(
        replaced, replaced.isEmpty() ? "" : lines + "  To see each of these items, add --all.\n");
  }

  private static Map<String, List<String>> byFolder(Collection<String> paths, int depth) {
    Map<String, List<String>> folders = new TreeMap<>();
    for (String path : paths) {
      int end = 0;
      for (int level = 0; level < depth && path.indexOf('/', end) >= 0; level++) {
        end = path.indexOf('/', end) + 1;
      }
      folders.computeIfAbsent(path.substring(0, end), _ -> new ArrayList<>()).add(path);
    }
    return folders;
  }
}
