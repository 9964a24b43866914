package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;

/** Finds the CAs that an accident has deleted, and that the CA above them has revoked since. */
final class RevokedCas {
  private static final Pattern ISSUERS = Pattern.compile("config/issuer/.+");

  private RevokedCas() {}

  static List<Leftover> find(
      Engines first, ClusterState before, ClusterState after, Engines fresh, Choice choice)
      throws IOException {
    Map<String, ItemRef> bySerial = new HashMap<>();
    for (Engine engine : pkiEnginesOf(first)) {
      for (Map.Entry<String, JsonObject> issuer :
          first.home(engine).entries(engine.mount(), ISSUERS).entrySet()) {
        String id = first.folderOf(engine) + issuer.getKey();
        String name =
            Json.text(issuer.getValue(), "name")
                .filter(text -> !text.isEmpty())
                .orElse(Json.text(issuer.getValue(), "id").orElse(""));
        ItemRef item = ItemRef.of(id, engine.path().resolve("issuer/" + name));
        boolean isChosenAndDeleted =
            after.engine(engine.uuid()).isEmpty()
                ? choice.wantsWith(engine.path(), item)
                : choice.wants(item)
                    && before.items().containsKey(id)
                    && !after.items().containsKey(id);
        if (isChosenAndDeleted) {
          bySerial.put(
              Json.text(issuer.getValue(), "serial_number").orElse("").replace(':', '-'), item);
        }
      }
    }
    Set<String> revoked = revokedIn(fresh, bySerial.keySet());
    revoked.removeAll(revokedIn(first, bySerial.keySet()));
    return bySerial.entrySet().stream()
        .filter(issuer -> revoked.contains(issuer.getKey()))
        .map(issuer -> new Leftover(issuer.getValue(), Reason.REVOKED, List.of()))
        .toList();
  }

  private static Set<String> revokedIn(Engines engines, Set<String> serials) throws IOException {
    Set<String> keys = new HashSet<>();
    for (Engine signer : pkiEnginesOf(engines)) {
      serials.forEach(serial -> keys.add(engines.folderOf(signer) + "revoked/" + serial));
    }
    return engines.snapshot().getAll(keys).keySet().stream()
        .map(key -> key.substring(key.lastIndexOf('/') + 1))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static List<Engine> pkiEnginesOf(Engines engines) {
    return engines.all().stream().filter(engine -> engine.mount().type().equals("pki")).toList();
  }
}
