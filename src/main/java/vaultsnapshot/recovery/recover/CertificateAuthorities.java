package vaultsnapshot.recovery.recover;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.contents.Mount;
import vaultsnapshot.recovery.contents.Namespace;

/** The CA certificates of a PKI engine, with their keys, and the engine's roles. */
final class CertificateAuthorities implements Items {
  private static final Pattern ENTRIES =
      Pattern.compile("config/(issuer/.+|key/.+|issuers|ca_bundle|cluster|crl)|urls|role/.+");

  private static final String CA_MISSING = "Its CA is missing. Recover that first.";

  /** What an issuer may do, by the bits of its stored field {@code usage}. */
  private static final Map<Integer, String> USAGES =
      Map.of(2, "issuing-certificates", 4, "crl-signing", 8, "ocsp-signing");

  /** What happens if a certificate would live longer than its CA, by the stored number. */
  private static final Map<Long, String> NOT_AFTER =
      Map.of(0L, "err", 1L, "truncate", 2L, "permit");

  /** How a CA signs its revocation lists, by the stored number. Ed25519 has only one way. */
  private static final Map<Long, String> SIGNATURES =
      Map.of(
          4L,
          "SHA256WithRSA",
          5L,
          "SHA384WithRSA",
          6L,
          "SHA512WithRSA",
          10L,
          "ECDSAWithSHA256",
          11L,
          "ECDSAWithSHA384",
          12L,
          "ECDSAWithSHA512",
          13L,
          "SHA256WithRSAPSS",
          14L,
          "SHA384WithRSAPSS",
          15L,
          "SHA512WithRSAPSS");

  private final DataApi api;
  private final String engine;
  private final LiveEngine live;
  private final Map<String, JsonObject> entries;

  /** Whether the CA that issued by default comes back as such. */
  private final boolean hasNoDefault;

  /** The live engine's issuers by their certificates. */
  private final Map<String, JsonObject> liveIssuers = new ConcurrentHashMap<>();

  /** Vault gives imported keys new IDs, and another key can have the same name. */
  private final Set<JsonObject> importedKeys = ConcurrentHashMap.newKeySet();

  CertificateAuthorities(DataApi api, Namespace snapshot, Mount engine, LiveEngine live)
      throws IOException, InterruptedException {
    this.api = api;
    this.engine = engine.path();
    this.live = live;
    entries = snapshot.entries(engine, ENTRIES);
    if (entries("config/issuer/").isEmpty() && entries.containsKey("config/ca_bundle")) {
      throw new ExplainedException(
          "The CA of %s is stored as before Vault 1.11, so it can't be recovered."
              .formatted(engine.path()));
    }
    if (live.exists()) {
      for (String id : api.list(live.path() + "issuers")) {
        api.read(live.path() + "issuer/" + id)
            .ifPresent(issuer -> liveIssuers.put(certificate(issuer), issuer));
      }
    }
    hasNoDefault = !live.exists() || liveDefault().isEmpty();
  }

  private Map<String, JsonObject> entries(String folder) {
    Map<String, JsonObject> found = new TreeMap<>();
    entries.forEach((key, entry) -> {
      if (key.startsWith(folder)) {
        found.put(key.substring(folder.length()), entry);
      }
    });
    return found;
  }

  private static String certificate(JsonObject issuer) {
    return issuer.get("certificate").getAsString().strip();
  }

  private static Optional<String> name(JsonObject entry) {
    return Json.text(entry, "name").filter(name -> !name.isEmpty());
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    Map<String, JsonObject> keys = entries("config/key/");
    Map<String, JsonObject> pending = new TreeMap<>(keys);
    for (Map.Entry<String, JsonObject> issuer : entries("config/issuer/").entrySet()) {
      JsonObject entry = issuer.getValue();
      String id = issuer.getKey();
      Optional<JsonObject> key = Json.text(entry, "key_id").map(keys::get);
      Json.text(entry, "key_id").ifPresent(pending::remove);
      receiver.accept(
          new Item(
              engine + "issuer/" + name(entry).orElse(id),
              _ -> compareIssuer(entry, key),
              _ -> writeIssuer(id, entry, key)));
    }
    Optional<JsonObject> defaultIssuer =
        Json.text(issuersConfig(), "default").map(entries("config/issuer/")::get);
    if (defaultIssuer.isPresent() && !hasNoDefault) {
      JsonObject issuer = defaultIssuer.get();
      receiver.accept(
          new Item(
              engine + "config/issuers", _ -> compareDefault(issuer), _ -> makeDefault(issuer)));
    }
    // A key without a certificate waits until another CA has signed its request.
    for (Map.Entry<String, JsonObject> entry : pending.entrySet()) {
      JsonObject key = entry.getValue();
      String path = engine + "key/" + name(key).orElse(entry.getKey());
      receiver.accept(new Item(path, _ -> compareKey(entry.getKey(), key), _ -> importKey(key)));
    }
    for (Map.Entry<String, JsonObject> role : entries("role/").entrySet()) {
      JsonObject wanted = role(role.getValue());
      receiver.accept(
          new Item(
              engine + "roles/" + role.getKey(),
              target -> compareRole(target, wanted),
              target -> writeRole(target, wanted)));
    }
  }

  /** Roles need their CAs. */
  @Override
  public boolean areOrdered() {
    return true;
  }

  private JsonObject issuersConfig() {
    return entries.getOrDefault("config/issuers", new JsonObject());
  }

  private Optional<String> liveDefault() throws IOException, InterruptedException {
    return api.read(live.path() + "config/issuers")
        .flatMap(config -> Json.text(config, "default"))
        .filter(id -> !id.isEmpty());
  }

  private Optional<String> liveId(JsonObject issuer) {
    return Optional.ofNullable(liveIssuers.get(certificate(issuer)))
        .flatMap(found -> Json.text(found, "issuer_id"));
  }

  private Difference compareDefault(JsonObject issuer) throws IOException, InterruptedException {
    return liveId(issuer).isPresent() && liveId(issuer).equals(liveDefault())
        ? Difference.SAME
        : Difference.ofSettings(
            List.of("another CA is the default now, and issues the certificates"));
  }

  private void makeDefault(JsonObject issuer) throws IOException, InterruptedException {
    JsonObject config = issuersConfig().deepCopy();
    config.addProperty(
        "default", liveId(issuer).orElseThrow(() -> new ExplainedException(CA_MISSING)));
    api.write(live.path() + "config/issuers", config);
  }

  private Difference compareKey(String id, JsonObject key)
      throws IOException, InterruptedException {
    return importedKeys.contains(key) || api.list(live.path() + "keys").contains(id)
        ? Difference.SAME
        : new Difference(Difference.State.MISSING, 0, List.of("unless it was recovered before"));
  }

  private Difference compareRole(String target, JsonObject role)
      throws IOException, InterruptedException {
    return api.read(target)
        .map(
            present -> Difference.ofSettings(EngineSettings.changes(withLiveIssuer(role), present)))
        .orElse(Difference.MISSING);
  }

  private void writeRole(String target, JsonObject role) throws IOException, InterruptedException {
    JsonObject body = withLiveIssuer(role);
    if (body.get("issuer_ref") instanceof JsonNull) {
      throw new ExplainedException(CA_MISSING);
    }
    api.write(target, body);
  }

  /** A role can name its CA by an ID, and a recovered CA has a new one. A missing CA has null. */
  private JsonObject withLiveIssuer(JsonObject role) {
    JsonObject changed = role.deepCopy();
    Json.text(role, "issuer_ref")
        .map(id -> entries.get("config/issuer/" + id))
        .map(issuer -> liveIssuers.getOrDefault(certificate(issuer), new JsonObject()))
        .ifPresent(issuer -> changed.add("issuer_ref", issuer.get("issuer_id")));
    return changed;
  }

  /** The same certificate without its key can't issue certificates, so the key is missing. */
  private Difference compareIssuer(JsonObject entry, Optional<JsonObject> key) {
    if (name(entry).isPresent()
        && liveIssuers.values().stream()
            .anyMatch(other ->
                Json.text(other, "issuer_name").equals(name(entry))
                    && !certificate(other).equals(certificate(entry)))) {
      return Difference.because(
          "Vault has another CA with this name. Rename that one first: vault patch %s issuer_name=NEW_NAME"
              .formatted(Printable.shellWord(live.path() + "issuer/" + name(entry).get())));
    }
    return Optional.ofNullable(liveIssuers.get(certificate(entry)))
        .filter(issuer -> key.isEmpty() || !issuer.get("key_id").getAsString().isEmpty())
        .map(issuer -> Difference.ofSettings(EngineSettings.changes(issuerSettings(entry), issuer)))
        .orElse(Difference.MISSING);
  }

  private void writeIssuer(String oldId, JsonObject entry, Optional<JsonObject> key)
      throws IOException, InterruptedException {
    String privateKey = key.flatMap(found -> Json.text(found, "private_key")).orElse("");
    JsonObject bundle = Json.of("pem_bundle", privateKey + "\n" + certificate(entry));
    JsonObject imported = api.write(live.path() + "issuers/import/bundle", bundle, bundle);
    String id = importedIssuer(imported, entry);
    String issuer = live.path() + "issuer/" + id;
    JsonObject written = api.write(issuer, issuerSettings(entry));
    liveIssuers.put(certificate(entry), written);
    if (hasNoDefault && Json.text(issuersConfig(), "default").equals(Optional.of(oldId))) {
      makeDefault(entry);
    }
    nameKey(written.get("key_id").getAsString(), key.flatMap(CertificateAuthorities::name));
  }

  /** Vault doesn't return the ID of an issuer that only lacked its key. */
  private String importedIssuer(JsonObject response, JsonObject issuer) throws IOException {
    if (response.get("imported_issuers") instanceof JsonArray ids && !ids.isEmpty()) {
      return ids.get(0).getAsString();
    }
    return liveId(issuer)
        .orElseThrow(() -> new ExplainedException("Vault didn't import the certificate."));
  }

  private void importKey(JsonObject key) throws IOException, InterruptedException {
    // If Vault already has the key, it answers with its ID.
    JsonObject body = Json.of("pem_bundle", key.get("private_key"));
    String id = api.write(live.path() + "keys/import", body, body).get("key_id").getAsString();
    nameKey(id, name(key));
    importedKeys.add(key);
  }

  /** Vault would accept a name twice, and then use any of the two keys. */
  private void nameKey(String id, Optional<String> name) throws IOException, InterruptedException {
    if (name.isEmpty()) {
      return;
    }
    for (String other : api.list(live.path() + "keys")) {
      Optional<JsonObject> key = api.read(live.path() + "key/" + other);
      if (!other.equals(id) && key.flatMap(found -> Json.text(found, "key_name")).equals(name)) {
        throw new ExplainedException(
            "The key is back with the ID %s, but without its name, which another key has now. Use the ID, or rename the keys."
                .formatted(id));
      }
    }
    api.write(live.path() + "key/" + id, Json.of("key_name", name));
  }

  private static JsonObject issuerSettings(JsonObject entry) {
    JsonObject urls = Json.objectOrEmpty(entry, "aia_uris");
    Optional<Long> notAfter = Json.wholeNumber(entry, "not_after_behavior");
    Optional<Long> signature = Json.wholeNumber(entry, "revocation_signature_algorithm");
    JsonObject settings =
        Json.of(
            "issuer_name", name(entry),
            "usage", Json.wholeNumber(entry, "usage").map(CertificateAuthorities::describeUsage),
            "leaf_not_after_behavior", notAfter.map(NOT_AFTER::get),
            "revocation_signature_algorithm", signature.map(SIGNATURES::get),
            "enable_aia_url_templating", Json.flag(urls, "enable_templating"));
    for (String name : List.of("issuing_certificates", "crl_distribution_points", "ocsp_servers")) {
      if (urls.get(name) instanceof JsonArray addresses) {
        settings.add(name, addresses);
      }
    }
    return settings;
  }

  /** Like Vault, lists the usages in alphabetical order. */
  private static String describeUsage(long usage) {
    return Stream.concat(
            USAGES.entrySet().stream()
                .filter(one -> (usage & one.getKey()) != 0)
                .map(Map.Entry::getValue),
            Stream.of("read-only"))
        .sorted()
        .collect(Collectors.joining(","));
  }

  /** Converts a role to the form of the API, which has other names and seconds. */
  private static JsonObject role(JsonObject stored) {
    Map<String, String> names =
        Map.of("extended_key_usage_list", "ext_key_usage", "issuer", "issuer_ref");
    JsonObject role = new JsonObject();
    for (String name : stored.keySet()) {
      if (name.endsWith("_duration")) {
        role.add(name.replaceFirst("(ttl)_duration$", "$1"), Mount.seconds(stored.get(name)));
      } else if (!name.matches("(max_)?ttl")) {
        role.add(names.getOrDefault(name, name.replaceFirst("_list$", "")), stored.get(name));
      }
    }
    return role;
  }

  @Override
  public Map<String, JsonObject> settings() {
    Map<String, JsonObject> settings = new TreeMap<>();
    Map.of("config/cluster", "config/cluster", "config/crl", "config/crl", "urls", "config/urls")
        .forEach((key, path) ->
            Optional.ofNullable(entries.get(key))
                .ifPresent(entry -> settings.put(path, entry.deepCopy())));
    // Vault stores unset addresses as empty texts, but doesn't accept those.
    settings
        .getOrDefault("config/cluster", Json.of())
        .asMap()
        .values()
        .removeIf(new JsonPrimitive("")::equals);
    return settings;
  }

  @Override
  public String lostWithEngine() {
    return "its list of revoked certificates, so these are valid again. Its issued certificates, the IDs of CAs, and settings for ACME and tidying are missing too";
  }
}
