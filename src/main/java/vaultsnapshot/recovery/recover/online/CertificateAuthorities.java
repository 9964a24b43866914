package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.products.ProductOptions;
import vaultsnapshot.recovery.products.StoredFields;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** The CA certificates of a PKI engine, with their keys, and the engine's roles. */
final class CertificateAuthorities implements ApiItems {
  static final Pattern ENTRIES =
      Pattern.compile("config/(issuer/.+|key/.+|issuers|ca_bundle|cluster|crl)|urls|role/.+");

  private static final String CA_MISSING = "Its CA is missing. Recover that first.";

  /** The fields of a key that are written, and then those that the server computes. */
  private static final Set<String> KEY_FIELDS =
      Set.of("name", "private_key", "id", "private_key_type", "public_key");

  private final DataApi api;
  private final Products products;
  private final Map<String, JsonObject> entries;
  private final String engine;
  private final LiveEngine live;
  private final Predicate<String> isSelected;

  /** The snapshot's issuers by their IDs. */
  private final Map<String, StoredIssuer> issuers = new TreeMap<>();

  /** Whether the CA that issued by default comes back as such. */
  private final boolean hasNoDefault;

  /** The live engine's issuers by their certificates. */
  private final Map<String, JsonObject> liveIssuers = new ConcurrentHashMap<>();

  /** Vault gives imported keys new IDs, and another key can have the same name. */
  private final Set<JsonObject> importedKeys = ConcurrentHashMap.newKeySet();

  /**
   * @param entries those of the snapshot that match {@link #ENTRIES}
   * @param engine the engine's path in the snapshot
   * @param isSelected whether the user has asked for the item with this path
   */
  CertificateAuthorities(
      DataApi api,
      Products products,
      Map<String, JsonObject> entries,
      String engine,
      LiveEngine live,
      Predicate<String> isSelected)
      throws IOException, InterruptedException {
    this.api = api;
    this.products = products;
    this.entries = entries;
    this.engine = engine;
    this.live = live;
    this.isSelected = isSelected;
    for (Map.Entry<String, JsonObject> entry : entries("config/issuer/").entrySet()) {
      issuers.put(
          entry.getKey(),
          StoredJson.read(
              engine + "issuer/" + entry.getKey(), entry.getValue(), StoredIssuer.class));
    }
    if (issuers.isEmpty() && entries.containsKey("config/ca_bundle")) {
      throw new ExplainedException(
          "The CA of %s is stored as before Vault 1.11, so it can't be recovered."
              .formatted(engine));
    }
    hasNoDefault = !live.exists() || text(liveConfig(), "default").isEmpty();
  }

  private void readLiveIssuer(String id) throws IOException, InterruptedException {
    api.read(live.path() + "issuer/" + id)
        .ifPresent(issuer -> liveIssuers.put(text(issuer, "certificate").strip(), issuer));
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

  private static String text(JsonObject json, String field) {
    return Json.text(json, field).orElse("");
  }

  private static Optional<String> name(JsonObject key) {
    return Json.text(key, "name").filter(name -> !name.isEmpty());
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    // Between the plan and the writing, another path can have brought the engine or a CA back.
    Task<List<String>> ids = () -> api.list(live.path() + "issuers");
    for (String id : live.exists() ? ids.run() : Task.unlessRefused(ids).orElse(List.of())) {
      readLiveIssuer(id);
    }
    Map<String, JsonObject> keys = entries("config/key/");
    Map<String, JsonObject> pending = new TreeMap<>(keys);
    // A chain can only name CAs that exist, and those have shorter chains.
    for (StoredIssuer issuer :
        issuers.values().stream()
            .sorted(Comparator.comparingInt(each -> each.manualChain().size()))
            .toList()) {
      Optional<JsonObject> key = issuer.keyId().map(keys::get);
      issuer.keyId().ifPresent(pending::remove);
      receiver.accept(
          new Item(pathOf(issuer), _ -> compareIssuer(issuer, key), _ -> writeIssuer(issuer, key))
              .losing(() -> issuer.lost(entryOf(issuer), products.toOpenBao()))
              .losing(() -> StoredFields.otherThan(KEY_FIELDS, key.orElse(Json.of()))));
    }
    StoredIssuer defaultIssuer = issuers.get(text(issuersConfig(), "default"));
    if (defaultIssuer != null && live.exists()) {
      receiver.accept(
          new Item(
              engine + "config/issuers",
              _ -> compareDefault(defaultIssuer),
              _ -> makeDefault(defaultIssuer)));
    }
    // A key without a certificate waits until another CA has signed its request.
    for (Map.Entry<String, JsonObject> entry : pending.entrySet()) {
      JsonObject key = entry.getValue();
      String path = engine + "key/" + name(key).orElse(entry.getKey());
      receiver.accept(
          new Item(path, _ -> compareKey(entry.getKey(), key), _ -> importKey(key))
              .losing(() -> StoredFields.otherThan(KEY_FIELDS, key)));
    }
    for (Map.Entry<String, JsonObject> role : entries("role/").entrySet()) {
      JsonObject wanted = StoredPkiRole.toApi(role.getValue());
      // These values do what the other product always does.
      wanted
          .entrySet()
          .removeIf(field ->
              products.fromOpenBao() != products.toOpenBao()
                  && field.getValue().toString().matches("\"(permit|json-csr)\""));
      receiver.accept(
          new Item(
                  engine + "roles/" + role.getKey(),
                  target -> compareRole(target, wanted),
                  target -> writeRole(target, wanted),
                  () -> whenRoleIsMissing(wanted))
              .losing(() -> products.lostOptions(ProductOptions.PKI_ROLE, role.getValue()))
              .losing(() -> lostCa(text(wanted, "issuer_ref"))));
    }
  }

  /** Roles need their CAs. */
  @Override
  public boolean areOrdered() {
    return true;
  }

  /** CAs come before the paths that name them, also before the CAs whose chains do. */
  @Override
  public int rank(Selection selection) {
    return issuers.values().stream()
        .filter(issuer -> selection.targetOf(pathOf(issuer)).isPresent())
        .mapToInt(issuer -> issuer.manualChain().size())
        .min()
        .orElse(issuers.size() + 1);
  }

  private String pathOf(StoredIssuer issuer) {
    return engine + "issuer/" + issuer.name().orElse(issuer.id());
  }

  private JsonObject entryOf(StoredIssuer issuer) {
    return entries.getOrDefault("config/issuer/" + issuer.id(), Json.of());
  }

  private JsonObject issuersConfig() {
    return entries.getOrDefault("config/issuers", Json.of());
  }

  private JsonObject liveConfig() throws IOException, InterruptedException {
    return api.read(live.path() + "config/issuers").orElse(Json.of());
  }

  /** A recovered CA has a new ID. */
  private Optional<String> liveId(String oldId) {
    return Optional.ofNullable(issuers.get(oldId))
        .map(issuer -> liveIssuers.get(issuer.certificate()))
        .flatMap(found -> Json.text(found, "issuer_id"));
  }

  private Difference compareDefault(StoredIssuer issuer) throws IOException, InterruptedException {
    JsonObject present = liveConfig();
    if (text(present, "default").isEmpty()) {
      return staysMissing(issuer) ? withoutCa(issuer) : Difference.MISSING;
    }
    if (!liveId(issuer.id()).equals(Optional.of(text(present, "default")))) {
      return Difference.ofSettings(
              List.of("another CA is the default now, and issues the certificates"))
          .seeing(text(present, "default"));
    }
    return Difference.ofSettings(defaultConfig(issuer), present);
  }

  private JsonObject defaultConfig(StoredIssuer issuer) throws ExplainedException {
    JsonObject config = issuersConfig().deepCopy();
    config.addProperty(
        "default", liveId(issuer.id()).orElseThrow(() -> new ExplainedException(CA_MISSING)));
    return config;
  }

  private void makeDefault(StoredIssuer issuer) throws IOException, InterruptedException {
    api.write(live.path() + "config/issuers", defaultConfig(issuer));
  }

  private Difference compareKey(String id, JsonObject key)
      throws IOException, InterruptedException {
    return importedKeys.contains(key) || api.list(live.path() + "keys").contains(id)
        ? Difference.SAME
        : new Difference(Difference.State.MISSING, 0, List.of("unless it was recovered before"));
  }

  private Difference compareRole(String target, JsonObject role)
      throws IOException, InterruptedException {
    Optional<JsonObject> present = api.read(target);
    if (present.isEmpty()) {
      return whenRoleIsMissing(role);
    }
    // 0 leaves the choice to Vault, which shows it as 256 while the role has no CA.
    if (Json.wholeNumber(role, "signature_bits").equals(Optional.of(0L))) {
      present.get().asMap().replace("signature_bits", new JsonPrimitive(256), new JsonPrimitive(0));
    }
    return Difference.ofSettings(withLiveIssuer(role), present.get());
  }

  private Difference whenRoleIsMissing(JsonObject role) {
    StoredIssuer byId = issuers.get(text(role, "issuer_ref"));
    return byId != null && staysMissing(byId) ? withoutCa(byId) : Difference.MISSING;
  }

  /**
   * Vault accepts a role whatever its CA's name means today. A new default beside the old one is no
   * loss, because such roles are meant to follow it.
   */
  private List<String> lostCa(String reference) {
    Optional<StoredIssuer> named =
        issuers.values().stream()
            .filter(issuer -> issuer.name().equals(Optional.of(reference)))
            .findFirst();
    if (named.filter(this::hasNamesake).isPresent()) {
      return List.of(
          "its CA. Another CA now has the name %s, and will sign this role's certificates. To avoid that, rename the new CA, and recover the old one"
              .formatted(reference));
    }
    String id = reference.equals("default") ? text(issuersConfig(), "default") : reference;
    return named
        .or(() -> Optional.ofNullable(issuers.get(id)))
        .filter(this::staysMissing)
        .map(old ->
            "its CA. Also recover %s. Until then, the role can't issue certificates, or the engine's new default CA signs them"
                .formatted(describe(old)))
        .stream()
        .toList();
  }

  private boolean staysMissing(StoredIssuer issuer) {
    return liveId(issuer.id()).isEmpty()
        && (!isSelected.test(pathOf(issuer)) || hasNamesake(issuer));
  }

  private Difference withoutCa(StoredIssuer issuer) {
    return Difference.because(
        "Its CA is missing. Recover it together with %s.".formatted(describe(issuer)));
  }

  private String describe(StoredIssuer issuer) {
    return pathOf(issuer)
        + (api.namespace().isEmpty() ? "" : " in the namespace " + api.namespace());
  }

  private boolean hasNamesake(StoredIssuer issuer) {
    return issuer.name().isPresent()
        && liveIssuers.entrySet().stream()
            .anyMatch(other ->
                Json.text(other.getValue(), "issuer_name").equals(issuer.name())
                    && !other.getKey().equals(issuer.certificate()));
  }

  private void writeRole(String target, JsonObject role) throws IOException, InterruptedException {
    JsonObject body = withLiveIssuer(role);
    if (body.get("issuer_ref") instanceof JsonNull) {
      throw new ExplainedException(CA_MISSING);
    }
    api.write(target, body);
  }

  /** A role can name its CA by an ID. A missing CA has null. */
  private JsonObject withLiveIssuer(JsonObject role) {
    JsonObject changed = role.deepCopy();
    String reference = text(role, "issuer_ref");
    if (issuers.containsKey(reference)) {
      changed.addProperty("issuer_ref", liveId(reference).orElse(null));
    }
    return changed;
  }

  /** The same certificate without its key can't issue certificates, so the key is missing. */
  private Difference compareIssuer(StoredIssuer issuer, Optional<JsonObject> key) {
    if (hasNamesake(issuer)) {
      return Difference.because(
          "Vault has another CA with this name. Rename that one first: vault patch %s issuer_name=NEW_NAME"
              .formatted(api.arguments(live.path() + "issuer/" + issuer.name().orElseThrow())));
    }
    JsonObject present = liveIssuers.get(issuer.certificate());
    if (present == null) {
      return Difference.MISSING.losing(lostId(issuer));
    }
    if (key.isPresent() && text(present, "key_id").isEmpty()) {
      return Difference.MISSING;
    }
    boolean isRevoked = Json.flag(present, "revoked").orElse(false);
    if (isRevoked && !issuer.revoked().orElse(false)) {
      return Difference.because("It was revoked since, and Vault can't undo that.");
    }
    Difference settings =
        Difference.ofSettings(issuer.settings(entryOf(issuer), products.toOpenBao()), present);
    List<String> changes = new ArrayList<>(settings.remarks());
    if (!liveChain(issuer).equals(Optional.of(Json.texts(present, "manual_chain")))) {
      changes.add("change manual_chain");
    }
    if (!isRevoked && issuer.revoked().orElse(false)) {
      changes.add("revoke it");
    }
    return Difference.ofSettings(changes).seeing(settings.present()).losing(settings.lost());
  }

  /** Returns nothing if a CA of the chain is missing. */
  private Optional<List<String>> liveChain(StoredIssuer issuer) {
    List<String> chain = issuer.manualChain().stream().flatMap(id -> liveId(id).stream()).toList();
    return Optional.of(chain).filter(_ -> chain.size() == issuer.manualChain().size());
  }

  private void writeIssuer(StoredIssuer issuer, Optional<JsonObject> key)
      throws IOException, InterruptedException {
    String privateKey = key.map(found -> text(found, "private_key")).orElse("");
    JsonObject bundle = Json.of("pem_bundle", privateKey + "\n" + issuer.certificate());
    JsonObject imported = api.write(live.path() + "issuers/import/bundle", bundle, bundle);
    // Vault doesn't return the ID of an issuer that only lacked its key.
    String id =
        Json.texts(imported, "imported_issuers").stream()
            .findFirst()
            .or(() -> liveId(issuer.id()))
            .orElseThrow(() -> new ExplainedException("Vault didn't import the certificate."));
    readLiveIssuer(id);
    JsonObject settings = issuer.settings(entryOf(issuer), products.toOpenBao());
    settings.asMap().putAll(Json.of("manual_chain", liveChain(issuer)).asMap());
    JsonObject written = api.write(live.path() + "issuer/" + id, settings);
    liveIssuers.put(issuer.certificate(), written);
    if (issuer.revoked().orElse(false)) {
      api.write(live.path() + "issuer/" + id + "/revoke", Json.of());
      readLiveIssuer(id);
    }
    if (hasNoDefault
        && text(issuersConfig(), "default").equals(issuer.id())
        && !hasForeignDefault()) {
      makeDefault(issuer);
    }
    nameKey(text(written, "key_id"), key.flatMap(CertificateAuthorities::name));
    if (liveChain(issuer).isEmpty()) {
      throw new ExplainedException(
          "It is back without its manual_chain, because a CA in that chain is missing. Recover that CA, and then this one again with --overwrite.");
    }
  }

  /** Vault makes the first imported CA the default. Any other was created since the plan. */
  private boolean hasForeignDefault() throws IOException, InterruptedException {
    String present = text(liveConfig(), "default");
    return !present.isEmpty()
        && issuers.keySet().stream().map(this::liveId).noneMatch(Optional.of(present)::equals);
  }

  /** A recovered CA has a new ID, so the live roles that name its old one can't issue. */
  private List<String> lostId(StoredIssuer issuer) {
    String roles =
        entries("role/").entrySet().stream()
            .filter(role -> text(role.getValue(), "issuer").equals(issuer.id()))
            .map(role -> "roles/" + role.getKey())
            .collect(Collectors.joining(" "));
    return roles.isEmpty() || !live.exists()
        ? List.of()
        : List.of("its old ID, so also recover the roles that name it: " + roles);
  }

  private void importKey(JsonObject key) throws IOException, InterruptedException {
    // If Vault already has the key, it answers with its ID.
    JsonObject body = Json.of("pem_bundle", text(key, "private_key"));
    nameKey(text(api.write(live.path() + "keys/import", body, body), "key_id"), name(key));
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
    // The server computes this field.
    settings.getOrDefault("config/crl", Json.of()).remove("version");
    return settings;
  }

  @Override
  public Optional<Pattern> records() {
    return Optional.of(ENTRIES);
  }

  @Override
  public String lostWithEngine() {
    return "its list of revoked certificates, so these are valid again. Its issued certificates, the IDs of CAs, and settings for ACME and tidying are missing too";
  }
}
