package vaultsnapshot.recovery.pause;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * What the cluster did between the snapshot that a pause takes and the restore, as far as the CLI
 * has seen. The restore reverts all of it. The paths in the descriptions are user-defined text.
 *
 * @param unexplainedWrites the number of writes that only the Raft index shows. They may be
 *     harmless lease expiries
 * @param writeDescriptions the operations that may have written data, each with its path
 * @param inFlightRequests the client requests that were still running
 * @param enginesWithExpiries the paths of the engines in which leases have expired. That is
 *     harmless, because Vault revokes those leases again after the restore
 */
public record ClusterActivity(
    long unexplainedWrites,
    List<String> writeDescriptions,
    List<String> inFlightRequests,
    List<String> enginesWithExpiries) {
  static final ClusterActivity NONE = new ClusterActivity(0, List.of(), List.of(), List.of());

  /** Matches the operation and the mount in a name such as {@code route.update.auth-userpass-}. */
  private static final Pattern ROUTE_METRIC_PATTERN = Pattern.compile("(?s)route[.]([^.]+)[.](.+)");

  private static final Set<String> WRITE_OPERATIONS = Set.of("create", "update", "patch", "delete");

  private static final Set<String> TYPES_WITHOUT_LEASES =
      Set.of("system", "cubbyhole", "identity", "kv", "generic", "transit", "totp");

  public boolean isQuiet() {
    return unexplainedWrites == 0 && writeDescriptions.isEmpty() && inFlightRequests.isEmpty();
  }

  ClusterActivity plusUnexplainedWrites(long count) {
    return new ClusterActivity(
        unexplainedWrites + count, writeDescriptions, inFlightRequests, enginesWithExpiries);
  }

  /**
   * Derives the activity from the request counters of {@code sys/metrics}. These also count
   * requests that write nothing, such as a failed login.
   *
   * @param counts the counters by metric name, without this command's own requests
   * @param rotationPaths the paths of the static roles whose password rotation was due
   */
  static ClusterActivity ofCounters(
      Map<String, Long> counts,
      List<NamespacedMount> mounts,
      List<String> rotationPaths,
      List<String> inFlightRequests) {
    Map<String, Long> writesByPath = new TreeMap<>();
    Set<String> issuingPaths = new TreeSet<>();
    Set<String> revokingPaths = new TreeSet<>();
    counts.forEach((name, count) -> {
      Matcher route = ROUTE_METRIC_PATTERN.matcher(name);
      if (route.matches()) {
        List<NamespacedMount> matches =
            mounts.stream().filter(each -> matchesMetric(each, route.group(2))).toList();
        String path = matches.isEmpty() ? route.group(2) : joinPaths(matches);
        boolean mayIssueLeases =
            matches.isEmpty() || matches.stream().anyMatch(ClusterActivity::mayIssueLeases);
        String operation = route.group(1);
        if (WRITE_OPERATIONS.contains(operation)) {
          writesByPath.merge(path, count, Long::sum);
        } else if (mayIssueLeases && operation.equals("read")) {
          issuingPaths.add(path);
        } else if (mayIssueLeases && operation.equals("revoke")) {
          revokingPaths.add(path);
        }
      }
    });
    List<String> writes = new ArrayList<>();
    writesByPath.forEach((path, count) -> writes.add(describe(path, count, "request")));
    // The counter of new leases doesn't say which engine issued them. Dynamic credentials are
    // issued by read requests, so name the engines that had reads.
    String issuersText = issuingPaths.isEmpty() ? "sys/leases/" : String.join(" or ", issuingPaths);
    addIfCounted(writes, issuersText, counts.getOrDefault("expire.register", 0L), "new lease");
    addIfCounted(writes, "auth/token/", counts.getOrDefault("token.create", 0L), "new token");
    addIfCounted(
        writes, "auth/token/", counts.getOrDefault("expire.lazy-revoke", 0L), "revocation");
    List<NamespacedMount> databases =
        mounts.stream().filter(each -> each.tableEntry().type().equals("database")).toList();
    long changedUsers = counts.getOrDefault("database.UpdateUser", 0L);
    addIfCounted(writes, joinPaths(databases), changedUsers, "changed user");
    writes.addAll(describeRotations(rotationPaths));
    return new ClusterActivity(0, writes, inFlightRequests, List.copyOf(revokingPaths));
  }

  /** Unlike the counters, the Raft index can't tell a client's write from a lease expiry. */
  static ClusterActivity ofRaftIndex(
      long writes, List<String> rotationPaths, List<String> inFlightRequests) {
    // A rotation writes to storage, so an unchanged index proves that none has run.
    List<String> rotations = writes == 0 ? List.of() : describeRotations(rotationPaths);
    return new ClusterActivity(writes, rotations, inFlightRequests, List.of());
  }

  /** Metric names have dashes instead of slashes, so several mounts can match the same name. */
  private static boolean matchesMetric(NamespacedMount mount, String metric) {
    return mount.fullPathText().replace('/', '-').replace(' ', '_').equals(metric);
  }

  private static boolean mayIssueLeases(NamespacedMount mount) {
    return !mount.tableEntry().isAuthMethod()
        && !TYPES_WITHOUT_LEASES.contains(mount.tableEntry().baseType());
  }

  private static String joinPaths(List<NamespacedMount> mounts) {
    return mounts.stream().map(NamespacedMount::fullPathText).collect(Collectors.joining(" or "));
  }

  private static void addIfCounted(List<String> writes, String path, long count, String noun) {
    if (count > 0) {
      writes.add(describe(path, count, noun));
    }
  }

  private static String describe(String path, long count, String noun) {
    return "%s (%s)".formatted(path, Amounts.pluralize(count, noun));
  }

  private static List<String> describeRotations(List<String> rotationPaths) {
    return rotationPaths.stream().map(path -> path + " (rotation)").toList();
  }
}
