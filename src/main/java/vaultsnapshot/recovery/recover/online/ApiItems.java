package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.products.TransitBackups;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;

/**
 * All items of one kind in an engine of a snapshot, such as its secrets. There can be too many to
 * keep them in memory. A new kind implements this interface, and gets a line in {@link #readerFor}.
 */
public interface ApiItems {
  /** Reads the items of an engine, for the live engine that gets them. */
  @FunctionalInterface
  interface Reader {
    ApiItems read(Selection selection, LiveEngine live) throws IOException, InterruptedException;
  }

  /** Decides how the API writes an engine's data back. Other items come back as their records. */
  static @Nullable Reader readerFor(RecoveryRequest request, Namespace snapshot, Mount engine) {
    DataApi api = request.api();
    Task<Products> products = () -> new Products(snapshot.isOfOpenBao(), api.isOpenBao());
    KvSecrets secrets = new KvSecrets(snapshot);
    return switch (engine.type()) {
      case "kv", "generic" ->
          (selection, live) -> KvItems.of(request, secrets, selection, engine, live);
      case "transit" ->
          (_, _) ->
              new TransitKeys(
                  api, products.run(), new TransitBackups(snapshot, engine), engine.path());
      case "pki" ->
          (_, live) ->
              new CertificateAuthorities(
                  api,
                  products.run(),
                  snapshot.entries(engine, CertificateAuthorities.ENTRIES),
                  engine.path(),
                  live,
                  request::selects);
      case "identity", "ns_identity" ->
          (selection, _) -> Identities.of(request, snapshot, engine, selection);
      case "system", "ns_system" ->
          (selection, _) -> SystemItems.of(api, products, snapshot, engine, selection);
      default -> null;
    };
  }

  /** Reads them from the snapshot. */
  void read(Receiver<Item> receiver) throws IOException, InterruptedException;

  /** Returns whether an item can need earlier ones, so that they are written one at a time. */
  default boolean areOrdered() {
    return false;
  }

  /** Returns when to write the selected ones. Those with a lower number come first. */
  default int rank(Selection selection) {
    return 0;
  }

  /** Returns the engine's own settings, by the API's paths below the engine. */
  default Map<String, JsonObject> settings() {
    return Map.of();
  }

  /** Matches the names of their stored records, if the engine has other items too. */
  default Optional<Pattern> records() {
    return Optional.empty();
  }

  /** Names what can't be recovered if the engine itself is gone, or returns an empty text. */
  default String lostWithEngine() {
    return "";
  }

  /** Returns the paths that {@link #read} skipped, because the snapshot marks them as deleted. */
  default Set<String> deleted() {
    return Set.of();
  }
}
