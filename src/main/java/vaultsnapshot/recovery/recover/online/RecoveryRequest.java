package vaultsnapshot.recovery.recover.online;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.DataApi;

/**
 * What a user wants to recover.
 *
 * @param excluded what to leave out
 * @param version a version of a single secret, instead of the newest
 * @param overwrite whether to replace values that Vault would lose
 * @param oldCredentials the selections whose credentials go back too
 * @param whole whether engines come back as a whole also if the API could write their data
 */
public record RecoveryRequest(
    DataApi api,
    List<Selection> selections,
    List<Selection> excluded,
    Optional<Long> version,
    boolean overwrite,
    List<Selection> oldCredentials,
    boolean whole) {
  /** Returns the request for other paths. */
  public RecoveryRequest with(List<Selection> others) {
    return new RecoveryRequest(api, others, excluded, version, overwrite, oldCredentials, whole);
  }

  /** Returns the request as it is typed in a namespace below this one. */
  public RecoveryRequest in(String namespace, String prefix) {
    return new RecoveryRequest(
        api.in(namespace),
        below(prefix, selections),
        below(prefix, excluded),
        version,
        overwrite,
        List.of(),
        whole);
  }

  private static List<Selection> below(String prefix, List<Selection> paths) {
    return paths.stream().flatMap(path -> path.below(prefix).stream()).toList();
  }

  /** Returns whether the user has asked for the item with this path in the snapshot. */
  boolean selects(String item) {
    Predicate<Selection> hasItem = path -> path.contains(new Selection(item, item));
    return selections.stream().anyMatch(hasItem) && excluded.stream().noneMatch(hasItem);
  }

  /** Fails if the token is no longer valid. Call this before the user enters unseal keys. */
  public void checkToken() throws IOException, InterruptedException {
    LiveEngine.find(api, selections.getFirst().target());
  }

  /**
   * Returns how to bring back a secret's value at {@code time} without a snapshot, if Vault still
   * has it.
   */
  public Optional<String> adviceFor(Instant time) throws IOException, InterruptedException {
    Selection selection = selections.getFirst();
    String path = selection.path();
    if (whole
        || overwrite
        || selections.size() > 1
        || selection.isFolder()
        || !path.equals(selection.target())) {
      return Optional.empty();
    }
    Optional<LiveEngine> engine = LiveEngine.find(api, path);
    return engine.isPresent()
            && engine.get().isVersioned()
            && path.length() > engine.get().path().length()
        ? new LiveSecret(api, path, engine.get(), engine.get().readConfig(api))
            .adviceFor(time, version)
        : Optional.empty();
  }

  /** Fails if Vault doesn't answer at all, so that thousands of requests needn't time out. */
  public void stopInOutage(ExplainedException failure) throws IOException, InterruptedException {
    if (failure.canRetry()) {
      api.read("auth/token/lookup-self");
    }
  }
}
