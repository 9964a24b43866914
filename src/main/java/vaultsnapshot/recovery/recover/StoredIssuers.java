package vaultsnapshot.recovery.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.recover.plan.Selection;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.api.LiveEngines;

/** Answers two questions about the CAs in a snapshot, whichever way they come back. */
final class StoredIssuers {
  private static final Pattern ISSUERS = Pattern.compile("config/issuer/.+");
  private static final Pattern KEYS = Pattern.compile("config/key/.+");

  private StoredIssuers() {}

  /** Returns whether a PKI engine has a key with this name or ID that belongs to no CA yet. */
  static boolean isPendingKey(Engines snapshot, Engine engine, String name) throws IOException {
    Namespace home = snapshot.home(engine);
    Set<String> used = new HashSet<>();
    home.entries(engine.mount(), ISSUERS)
        .values()
        .forEach(issuer -> used.add(text(issuer, "key_id")));
    return home.entries(engine.mount(), KEYS).values().stream()
        .anyMatch(key -> nameOf(key).equals(name) && !used.contains(text(key, "id")));
  }

  /**
   * Finds the wanted CAs that the CA above them has revoked since the snapshot.
   *
   * @return the path of the engine that has revoked each, by the complete path of the CA
   */
  static Map<String, String> findRevoked(
      Engines snapshot, Collection<Engine> searched, Selection selection, LiveEngines live)
      throws IOException, InterruptedException {
    Map<String, String> bySerial = new HashMap<>();
    for (Engine engine : searched) {
      if (engine.mount().type().equals("pki")) {
        for (JsonObject issuer : snapshot.home(engine).entries(engine.mount(), ISSUERS).values()) {
          String path = engine.fullPath() + "issuer/" + nameOf(issuer);
          if (selection.contains(path)) {
            bySerial.put(text(issuer, "serial_number").replace(':', '-'), path);
          }
        }
      }
    }
    // The engine that has signed a certificate keeps a copy of it.
    List<Engine> signers =
        snapshot.all().stream().filter(engine -> engine.mount().type().equals("pki")).toList();
    Set<String> keys = new HashSet<>();
    for (Engine signer : signers) {
      for (String serial : bySerial.keySet()) {
        keys.addAll(
            List.of(
                snapshot.folderOf(signer) + "certs/" + serial,
                snapshot.folderOf(signer) + "revoked/" + serial));
      }
    }
    Set<String> stored = snapshot.snapshot().getAll(keys).keySet();
    Map<String, String> revoked = new TreeMap<>();
    for (Engine signer : signers) {
      String folder = snapshot.folderOf(signer);
      for (Map.Entry<String, String> issuer : bySerial.entrySet()) {
        if (stored.contains(folder + "certs/" + issuer.getKey())
            && !stored.contains(folder + "revoked/" + issuer.getKey())) {
          Optional<LiveEngine> now = live.find(signer);
          if (now.isPresent() && hasRevoked(now.get(), issuer.getKey())) {
            revoked.put(issuer.getValue(), now.get().fullPath());
          }
        }
      }
    }
    return revoked;
  }

  private static boolean hasRevoked(LiveEngine engine, String serial)
      throws IOException, InterruptedException {
    Task<JsonObject> read =
        () -> engine.api().read(engine.path() + "cert/" + serial).orElse(Json.of());
    return Fields.isSet(Task.unlessRefused(read).orElse(Json.of()).get("revocation_time"));
  }

  private static String nameOf(JsonObject record) {
    return text(record, "name").isEmpty() ? text(record, "id") : text(record, "name");
  }

  private static String text(JsonObject record, String field) {
    return Json.text(record, field).orElse("");
  }
}
