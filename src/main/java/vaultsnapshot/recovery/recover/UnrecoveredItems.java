package vaultsnapshot.recovery.recover;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import vaultsnapshot.core.text.Printable;

/** Everything that didn't come back, and why. */
public final class UnrecoveredItems {
  private final Map<String, String> reasons = new ConcurrentSkipListMap<>();

  /** Keeps the first reason for each path. */
  void add(String path, String reason) {
    reasons.putIfAbsent(path, reason);
  }

  public boolean isEmpty() {
    return reasons.isEmpty();
  }

  /** Lists the paths. Those with the same reason stand together. */
  public String describe() {
    Map<String, List<String>> byReason = new TreeMap<>();
    reasons.forEach(
        (path, reason) -> byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(path));
    StringBuilder text = new StringBuilder("Not recovered: " + reasons.size());
    byReason.forEach((reason, paths) -> {
      paths.forEach(path -> text.append("\n  ").append(Printable.line(path)));
      text.append("\n    ").append(Printable.lines(reason).replace("\n", "\n    "));
    });
    return text.toString();
  }
}
