package vaultsnapshot.cli.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A {@link RecoveryRequest} as a saved plan stores it. Its lists have a fixed order, because the
 * MACs cover it.
 */
public record RecoverArguments(
    List<WantedPath> paths,
    List<String> exclude,
    List<WantedPath> typed,
    List<WantedPath> oldCredentials,
    Optional<Long> secretVersion,
    List<Permission> permissions) {

  public RecoverArguments {
    if (paths.isEmpty()) {
      throw new IllegalArgumentException(
          "A recovery request must have at least one path to recover");
    }
  }

  public static RecoverArguments of(RecoveryRequest request) {
    return new RecoverArguments(
        request.selection().paths(),
        request.selection().excluded().stream().sorted().toList(),
        request.typed().paths(),
        request.oldCredentials().paths(),
        request.version(),
        request.permissions().stream().sorted().toList());
  }

  /** Returns them as they are typed, or nothing if some paths came from a file. */
  public Optional<List<String>> words(String namespace) {
    if (!Set.copyOf(typed).containsAll(paths)) {
      return Optional.empty();
    }
    UnaryOperator<String> typedForm = path -> new FullPath(path).typedIn(namespace);
    List<String> words =
        new ArrayList<>(paths.stream().map(WantedPath::path).map(typedForm).toList());
    if (paths.getFirst().isCopy()) {
      words.addAll(List.of("--to", typedForm.apply(paths.getFirst().target())));
    }
    exclude.forEach(path -> words.addAll(List.of("--exclude", typedForm.apply(path))));
    secretVersion.ifPresent(
        version -> words.addAll(List.of("--secret-version", version.toString())));
    permissions.stream()
        .filter(permission -> permission != Permission.OVERWRITE_NAMED)
        .forEach(permission -> words.add("--" + RecordJson.label(permission)));
    if (!oldCredentials.isEmpty()) {
      words.add("--old-credentials");
    }
    return Optional.of(words);
  }

  public RecoveryRequest toRequest(DataApi api) {
    return new RecoveryRequest(
        api,
        new Selection(paths, exclude),
        Selection.of(typed),
        Selection.of(oldCredentials),
        secretVersion,
        Set.copyOf(permissions));
  }
}
