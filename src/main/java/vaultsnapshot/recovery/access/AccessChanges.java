package vaultsnapshot.recovery.access;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.Folders;

/**
 * The changes of a plan that concern access. Paths are as the user types them.
 *
 * @param remarks for each such path, what more is known about the people behind it
 * @param secretIds those that work again, by the path of their role or of its login method
 */
public record AccessChanges(
    Map<String, List<String>> remarks, Map<String, List<SecretId>> secretIds) {
  public static final String HEADING = "Changes who has access, so check who gets in again";

  public static final AccessChanges NONE = new AccessChanges(Map.of(), Map.of());

  private static final int MAX_SECRET_IDS = 3;

  /** Finds out who has which policy now. */
  @FunctionalInterface
  public interface Holders {
    PolicyHolders in(String namespace) throws IOException, InterruptedException;
  }

  /**
   * Picks them out of all changes, and keeps their order.
   *
   * @param paths the complete paths of all changes
   * @param snapshots those from which the paths come, the oldest first
   * @param holders is only asked if a policy changes
   * @param show returns a complete path as the user types it
   */
  public static AccessChanges of(
      Collection<String> paths,
      List<Engines> snapshots,
      Holders holders,
      List<SecretId> returning,
      UnaryOperator<String> show)
      throws IOException, InterruptedException {
    Map<String, List<String>> remarks = new LinkedHashMap<>();
    Map<String, PolicyHolders> byNamespace = new HashMap<>();
    boolean changesHolders =
        paths.stream()
            .map(path -> AccessRule.nameInNamespace(snapshots.getFirst(), path))
            .anyMatch(name -> name.startsWith("auth/") || name.startsWith("identity/"));
    for (String path : paths) {
      for (Engines snapshot : snapshots) {
        if (AccessRule.concerns(snapshot, path)) {
          String name = AccessRule.nameInNamespace(snapshot, path);
          List<String> people = new ArrayList<>();
          if (name.startsWith(PolicyHolders.FOLDER)) {
            String namespace = snapshot.namespaceOf(path);
            PolicyHolders known =
                byNamespace.containsKey(namespace)
                    ? byNamespace.get(namespace)
                    : holders.in(namespace);
            byNamespace.put(namespace, known);
            people.add(
                known.describe(name.substring(PolicyHolders.FOLDER.length()))
                    + (changesHolders ? "; this plan can give it to more" : ""));
          }
          remarks.put(show.apply(path), people);
          break;
        }
      }
    }
    Map<String, List<SecretId>> secretIds = new TreeMap<>();
    for (SecretId secretId : returning) {
      String line =
          Folders.upFrom(secretId.role()).stream()
              .map(show)
              .filter(remarks::containsKey)
              .findFirst()
              .orElse(show.apply(secretId.role()));
      remarks.putIfAbsent(line, List.of());
      secretIds
          .computeIfAbsent(line, _ -> new ArrayList<>())
          .add(secretId.at(show.apply(secretId.role())));
    }
    return new AccessChanges(remarks, secretIds);
  }

  /** Returns it with what a command itself knows about some paths in front. */
  public AccessChanges after(Map<String, List<String>> known) {
    Map<String, List<String>> all = new LinkedHashMap<>();
    remarks.forEach((path, own) ->
        all.put(
            path,
            Stream.concat(known.getOrDefault(path, List.of()).stream(), own.stream()).toList()));
    return new AccessChanges(all, secretIds);
  }

  /**
   * Adds recreated records of unknown meaning, each of which could be a used one-time credential.
   */
  public AccessChanges withUnknownRecords(List<String> paths) {
    Map<String, List<String>> all = new LinkedHashMap<>(remarks);
    paths.forEach(path ->
        all.put(path, List.of("unrecognized record, which could be a used one-time credential")));
    return new AccessChanges(all, secretIds);
  }

  public boolean has(String path) {
    return remarks.containsKey(path);
  }

  /**
   * Returns the remarks of a path, and its secret IDs.
   *
   * @param listsAll whether to name each secret ID, and not only a few
   */
  public List<String> describe(String path, boolean listsAll) {
    List<String> lines = new ArrayList<>(remarks.getOrDefault(path, List.of()));
    List<SecretId> own = secretIds.getOrDefault(path, List.of());
    int shown = listsAll ? own.size() : Math.min(own.size(), MAX_SECRET_IDS);
    for (SecretId secretId : own.subList(0, shown)) {
      lines.add(secretId.describe(!secretId.role().equals(path)));
    }
    if (shown < own.size()) {
      lines.add("and %d more, which --all shows".formatted(own.size() - shown));
    }
    return lines;
  }

  /** Returns what a result says if secret IDs have come back. */
  public Optional<String> destroyAdvice() {
    List<SecretId> all = secretIds.values().stream().flatMap(List::stream).toList();
    Set<String> roles = all.stream().map(SecretId::role).collect(Collectors.toSet());
    String role = roles.size() == 1 ? all.getFirst().role() : "ROLE_PATH";
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Secret IDs work again (%d). To destroy one, take its accessor from the plan, and run: vault write %s secret_id_accessor=ACCESSOR"
                .formatted(all.size(), Printable.shellWord(role + "/secret-id-accessor/destroy")));
  }

  /**
   * Returns for each path how many of these its folder has. A few groups mustn't vanish among many
   * users.
   */
  public ToLongFunction<String> neighbours() {
    Map<String, Long> counts =
        remarks.keySet().stream()
            .collect(Collectors.groupingBy(AccessChanges::folderOf, Collectors.counting()));
    return path -> counts.getOrDefault(folderOf(path), 0L);
  }

  private static String folderOf(String path) {
    return path.substring(0, path.lastIndexOf('/', path.length() - 2) + 1);
  }
}
