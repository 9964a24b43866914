package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;

/**
 * A KV secret, or those of a folder.
 *
 * @param path their path in the snapshot
 * @param version a version of a single secret, instead of the newest
 * @param engineSettings the settings of the snapshot's engine
 * @param engine the live engine that gets them
 * @param engineConfig the settings that the live engine has when it gets them
 * @param overwrite whether to write a version that a {@code vault} command could bring back too
 * @param deleted is filled when a folder is read
 */
record KvItems(
    DataApi api,
    KvSecrets secrets,
    String path,
    Optional<Long> version,
    JsonObject engineSettings,
    LiveEngine engine,
    JsonObject engineConfig,
    boolean overwrite,
    Set<String> deleted)
    implements ApiItems {
  static KvItems of(
      RecoveryRequest request,
      KvSecrets secrets,
      Selection selection,
      Mount source,
      LiveEngine engine)
      throws IOException, InterruptedException {
    String name = selection.target().substring(engine.path().length());
    if (engine.isVersioned()
        && name.matches("(data|metadata)/.+")
        && !selection.target().equals(selection.path())) {
      throw new ExplainedException(
          "--to contains a part of the API's path. Type %s."
              .formatted(Printable.shellWord(engine.path() + name.replaceFirst("^[^/]+/", ""))));
    }
    JsonObject engineSettings = secrets.engineSettings(source);
    // The engine's settings are written before its secrets.
    boolean getsOldSettings =
        !engine.exists()
            || (request.overwrite()
                && selection.path().equals(source.path())
                && !engineSettings.isEmpty());
    JsonObject config = getsOldSettings ? engineSettings : engine.readConfig(request.api());
    return new KvItems(
        request.api(),
        secrets,
        selection.path(),
        request.version(),
        engineSettings,
        engine,
        config,
        request.overwrite(),
        new TreeSet<>());
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    if (path.endsWith("/")) {
      deleted.addAll(
          secrets.readFolder(path, (found, secret) -> receiver.accept(item(found, secret))));
    } else {
      receiver.accept(item(path, secrets.find(path, version)));
    }
  }

  private Item item(String found, Content<KvSecret> secret) {
    return new Item(
        found,
        target ->
            new LiveSecret(api, target, engine, engineConfig)
                .compare(secret.read(), !path.endsWith("/"), !overwrite),
        target -> new LiveSecret(api, target, engine, engineConfig).write(secret.read()),
        () ->
            new Difference(
                Difference.State.MISSING,
                0,
                LiveSecret.deletion(secret.read().settings(), engineConfig).stream().toList()));
  }

  @Override
  public Map<String, JsonObject> settings() {
    return engine.isVersioned() && !engineSettings.isEmpty()
        ? Map.of("config", engineSettings)
        : Map.of();
  }

  @Override
  public String lostWithEngine() {
    return engine.isVersioned()
        ? "the older versions of its secrets, and without secrets that were deleted at that time"
        : "";
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return path;
  }
}
