package vaultsnapshot.cli.recover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Paths that share one line of a plan.
 *
 * @param folder has all of them
 */
record FolderGroup(String folder, List<String> paths) {
  /**
   * Returns at most so many lines for sorted paths. The smallest folders are opened first, so that
   * a few groups don't vanish among many users. If there are too many top folders, the largest ones
   * are left out.
   */
  static List<FolderGroup> of(Collection<String> paths, int limit) {
    if (paths.size() <= limit) {
      return paths.stream().map(FolderGroup::single).toList();
    }
    Comparator<FolderGroup> smallestFirst = Comparator.comparingInt(group -> group.paths.size());
    Queue<FolderGroup> closed =
        new PriorityQueue<>(smallestFirst.thenComparing(FolderGroup::folder));
    new FolderGroup("", List.copyOf(paths))
        .children().stream().sorted(smallestFirst).limit(limit).forEach(closed::add);
    List<FolderGroup> lines = new ArrayList<>();
    while (!closed.isEmpty()) {
      FolderGroup group = closed.remove();
      List<FolderGroup> children = group.paths.size() == 1 ? List.of() : group.children();
      if (!children.isEmpty() && lines.size() + closed.size() + children.size() <= limit) {
        closed.addAll(children);
      } else {
        lines.add(group);
      }
    }
    lines.sort(Comparator.comparing(group -> group.paths.getFirst()));
    return lines;
  }

  private static FolderGroup single(String path) {
    return new FolderGroup(path, List.of(path));
  }

  private List<FolderGroup> children() {
    List<FolderGroup> children = new ArrayList<>();
    Map<String, List<String>> folders = new TreeMap<>();
    for (String path : paths) {
      int slash = path.indexOf('/', folder.length());
      if (slash < 0) {
        children.add(single(path));
      } else {
        folders.computeIfAbsent(path.substring(0, slash + 1), _ -> new ArrayList<>()).add(path);
      }
    }
    folders.forEach((name, inside) -> children.add(new FolderGroup(name, inside)));
    return children;
  }

  String label() {
    return paths.size() == 1 ? paths.getFirst() : "%s (%d items)".formatted(folder, paths.size());
  }
}
