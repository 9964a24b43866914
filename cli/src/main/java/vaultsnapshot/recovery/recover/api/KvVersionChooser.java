package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;

/**
 * Chooses which version of each KV secret is read from the snapshot, and remembers the secrets that
 * it passes over. Its results are complete once {@link KvSecretReader#read} has returned.
 */
final class KvVersionChooser implements KvSecretReader.SecretFilter {
  private final ApiItemSource source;
  private final Set<String> deletedNames = new TreeSet<>();
  private final Map<String, Note> reasonsByUnusableName = new HashMap<>();
  private final Map<String, JsonObject> versionlessSecrets = new HashMap<>();
  private boolean hasSecretNamedConfig;

  KvVersionChooser(ApiItemSource source) {
    this.source = source;
  }

  @Override
  public boolean recordAndTestWanted(String name) {
    hasSecretNamedConfig |= name.equals(KvItems.CONFIG);
    return source.recordAndTestWanted(name);
  }

  /** A deleted secret is recovered only if the user names it, as the deletion may be intended. */
  @Override
  public Optional<Long> chooseVersion(KvMetadata secret, Instant takenAt) {
    String name = secret.name();
    if (!recordAndTestWanted(name)) {
      return Optional.empty();
    }
    Optional<Long> version = source.request.version();
    boolean needsValue = version.isPresent() || source.request.secretChoice().isLimitedToFields();
    if (secret.currentVersion() == 0 && !needsValue) {
      versionlessSecrets.put(name, secret.settings());
      return Optional.empty();
    }
    if (!source.isRequestedByExactPath(name) && secret.isDeleted(takenAt)) {
      deletedNames.add(name);
      return Optional.empty();
    }
    Optional<String> reason =
        KvSecretReader.unreadableVersionMessage(source.displayPath(name), secret, version);
    if (reason.isPresent()) {
      reject(name, ItemProblem.ERROR.note(reason.get()));
      return Optional.empty();
    }
    return Optional.of(secret.resolveVersionNumber(version));
  }

  /** Records why a secret counts as absent, although the snapshot has it. */
  void reject(String name, Note reason) {
    reasonsByUnusableName.put(name, reason);
  }

  /** Returns why nothing was recovered at a name or prefix, if the snapshot has secrets there. */
  Optional<Note> findSkipReason(String name) {
    boolean isPrefix = name.isEmpty() || name.endsWith("/");
    long deletedCount =
        isPrefix ? deletedNames.stream().filter(each -> each.startsWith(name)).count() : 0;
    if (deletedCount > 0) {
      return Optional.of(ItemProblem.ONLY_DELETED_SECRETS.note(deletedCount));
    }
    return Optional.ofNullable(reasonsByUnusableName.get(name));
  }

  Set<String> deletedNames() {
    return deletedNames;
  }

  /** Returns the metadata settings of the secrets that have no version, by secret name. */
  Map<String, JsonObject> secretsWithoutVersion() {
    return versionlessSecrets;
  }

  /** A secret named "config" has the same path as the engine's configuration. */
  boolean hasSecretNamedConfig() {
    return hasSecretNamedConfig;
  }
}
