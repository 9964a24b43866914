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
final class KvVersionChooser implements KvSecretReader.SecretSelector {
  private final MountContext context;
  private final Set<String> deletedNames = new TreeSet<>();
  private final Map<String, Note> skipReasons = new HashMap<>();
  private final Map<String, JsonObject> metadataOnlySecrets = new HashMap<>();
  private boolean hasSecretNamedConfig;

  KvVersionChooser(MountContext context) {
    this.context = context;
  }

  @Override
  public boolean visitAndSelect(String name) {
    hasSecretNamedConfig |= name.equals(KvItems.CONFIG);
    return context.trySelectToRead(name);
  }

  /** A deleted secret is recovered only if the user names it, as the deletion may be intended. */
  @Override
  public Optional<Long> chooseVersion(KvMetadata metadata, Instant takenAt) {
    String name = metadata.name();
    if (!visitAndSelect(name)) { // KvSecretReader makes this call only for KV v1.
      return Optional.empty();
    }
    Optional<Long> version = context.request.kvVersion();
    boolean needsValue = version.isPresent() || context.request.kvChoice().hasChosenFields();
    if (metadata.currentVersion() == 0 && !needsValue) {
      metadataOnlySecrets.put(name, metadata.settings());
      return Optional.empty();
    }
    if (!context.hasExactPath(name) && metadata.isDeletedOrGone(takenAt)) {
      deletedNames.add(name);
      return Optional.empty();
    }
    Optional<String> reason =
        KvSecretReader.unreadableVersionMessage(context.displayPath(name), metadata, version);
    if (reason.isPresent()) {
      skip(name, ItemProblem.ERROR.note(reason.get()));
      return Optional.empty();
    }
    return Optional.of(metadata.resolveVersionNumber(version));
  }

  /** Records why a secret counts as absent, although the snapshot has it. */
  void skip(String name, Note reason) {
    skipReasons.put(name, reason);
  }

  /** Returns why nothing was recovered at a name or prefix, if the snapshot has secrets there. */
  Optional<Note> findSkipReason(String name) {
    boolean isPrefix = name.isEmpty() || name.endsWith("/");
    long count = isPrefix ? deletedNames.stream().filter(each -> each.startsWith(name)).count() : 0;
    if (count > 0) {
      return Optional.of(ItemProblem.ONLY_DELETED_SECRETS.note(count));
    }
    return Optional.ofNullable(skipReasons.get(name));
  }

  Set<String> deletedNames() {
    return deletedNames;
  }

  Map<String, JsonObject> metadataOnlySecrets() {
    return metadataOnlySecrets;
  }

  /** A secret named "config" has the same path as the engine's configuration. */
  boolean hasSecretNamedConfig() {
    return hasSecretNamedConfig;
  }
}
