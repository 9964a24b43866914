package vaultsnapshot.recovery.contents.rewrite;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.contents.ServerVersion;
import vaultsnapshot.recovery.contents.TransitBackups;

/** Converts the data that Vault and OpenBao store differently, and names what only one can hold. */
final class ProductConversion {
  /** Each product writes its own. */
  private static final List<String> OF_ONE_PRODUCT =
      List.of("core/root-key", "core/master", "core/versions/");

  private static final String LOCKED_USERS = "core/login/";
  private static final String ALLOWS_SLASHES = "AllowSlashesInIdentityTemplates";

  /** A server refuses all requests of a token if it doesn't know a word in one of its policies. */
  private static final Pattern VAULTS_POLICY_WORDS =
      policyWords("subscribe|recover", "subscribe_event_types");

  private static final Pattern OPENBAOS_POLICY_WORDS =
      policyWords("scan", "pagination_limit|expiration|list_scan_response_keys_filter_path");

  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile("(\"(?:\\\\.|[^\"\\\\])*+\")|#.*|//.*|(?s:/\\*.*?\\*/)");

  private final ServerVersion target;
  private final ChangedEntries changes;
  private final RewriteReport report;

  /** The CAs of the SSH engine that is being read. */
  private final List<JsonObject> sshIssuers = new ArrayList<>();

  /** The names by which the roles of that engine can refer to its default CA. */
  private List<String> defaultSshIssuer = List.of();

  ProductConversion(ServerVersion target, ChangedEntries changes, RewriteReport report) {
    this.target = target;
    this.changes = changes;
    this.report = report;
    OF_ONE_PRODUCT.forEach(changes::remove);
    report.addTask(
        "Other options that only %s has don't work in this cluster. Check whether you use any in"
            .formatted(target.openBao() ? "Vault" : "OpenBao"),
        "all roles and engines");
  }

  private static Pattern policyWords(String capabilities, String settings) {
    return Pattern.compile(
        "\"(%s)\"\\s*[,\\]]|\\b(%s)\"?\\s*[=:]".formatted(capabilities, settings));
  }

  /** Takes the entries in the order of their keys. */
  void convert(MountEntry entry) throws IOException {
    if (entry.is("transit", "policy/")) {
      convertTransitKey(entry);
    } else if (entry.is("system", "policy/")) {
      convertPolicy(entry);
    } else if (entry.is("ssh", "") && !target.openBao()) {
      convertSsh(entry);
    } else if (entry.is("pki", "cel/")
        || entry.is("jwt", "cel/")
        || entry.is("oidc", "cel/")
        || entry.is("system", "workflows/")
        || entry.is("system", "external-keys/")) {
      leaveOut(entry.key(), entry.mountPath() + entry.name().replaceFirst("/.*", "/"));
    } else if (!changes.isRemoved(entry.key())) {
      new RoleConversion(target, changes, report).convert(entry);
    }
  }

  /** Takes an entry that belongs to no mount. */
  void convertOther(String key) {
    if (key.startsWith(LOCKED_USERS)) {
      changes.remove(LOCKED_USERS);
      report.addLeftOut("User lockouts, so locked users can log in again", "sys/locked-users");
    }
  }

  private void convertTransitKey(MountEntry entry) throws IOException {
    JsonObject key = entry.json().read();
    int type = key.get("type").getAsInt();
    if (!TransitBackups.convert(key, target.openBao())) {
      leaveOut(entry.key(), entry.pathIn("keys/"));
      changes.remove(entry.folder() + entry.name().replaceFirst("policy/", "archive/"));
      return;
    }
    if (key.get("type").getAsInt() != type) {
      changes.put(entry.key(), key);
    }
    if (!target.openBao() && Json.flag(key, "soft_deleted").orElse(false)) {
      report.addTask(
          "Vault has no soft deletion, so these keys work again until you delete them",
          entry.pathIn("keys/"));
    }
  }

  private void convertPolicy(MountEntry entry) throws IOException {
    JsonObject policy = entry.json().read();
    String path = entry.pathIn("policies/acl/");
    String rules = STRING_OR_COMMENT.matcher(Json.text(policy, "Raw").orElse("")).replaceAll("$1");
    Matcher unknown =
        (target.openBao() ? VAULTS_POLICY_WORDS : OPENBAOS_POLICY_WORDS).matcher(rules);
    while (unknown.find()) {
      report.addTask(
          "Write these policies again without '%s', or %s refuses their tokens. To read them, use 'open' with the old product"
              .formatted(unknown.group().replaceAll("\\W", ""), target),
          path);
    }
    // Vault always fills a template with a value that has a slash. OpenBao needs a setting for it.
    if (Json.flag(policy, "Templated").orElse(false)
        && !Json.flag(policy, ALLOWS_SLASHES).orElse(false)) {
      if (target.openBao()) {
        policy.addProperty(ALLOWS_SLASHES, true);
        changes.put(entry.key(), policy);
      } else {
        report.addTask(
            "Unlike OpenBao, Vault allows '/' in the values of identity templates. Check whether these policies now allow too much",
            path);
      }
    }
    // Go stores the year 1 if there is no time.
    if (!target.openBao() && !Json.text(policy, "Expiration").orElse("0001").startsWith("0001")) {
      report.addTask("Policies don't expire in Vault, so delete these in time", path);
    }
  }

  /**
   * OpenBao has several CAs in an engine, and Vault has one. OpenBao converts Vault's by itself.
   */
  private void convertSsh(MountEntry entry) throws IOException {
    if (entry.name().startsWith("config/issuer/")) {
      sshIssuers.add(entry.json().read());
      changes.remove(entry.key());
    } else if (entry.name().matches("config/(issuers|migrationLog)")
        && !changes.isRemoved(entry.key())) {
      // Both follow the CAs. The first is missing if no CA ever was the default.
      keepDefaultSshIssuer(entry);
    } else if (entry.name().startsWith("roles/")) {
      // In Vault, the role would sign with the wrong CA.
      String issuer = Json.text(entry.json().read(), "issuer_ref").orElse("");
      if (!issuer.isEmpty() && !issuer.equals("default") && !defaultSshIssuer.contains(issuer)) {
        leaveOut(entry.key(), entry.pathIn("roles/"));
      }
    }
  }

  private void keepDefaultSshIssuer(MountEntry settings) throws IOException {
    String folder = settings.folder() + "config/";
    Stream.of("issuers", "migrationLog", "ca_public_key", "ca_private_key")
        .forEach(name -> changes.remove(folder + name));
    defaultSshIssuer = List.of();
    String defaultId = Json.text(settings.json().read(), "default").orElse("");
    for (JsonObject issuer : sshIssuers) {
      String id = issuer.get("id").getAsString();
      String name = Json.text(issuer, "name").filter(text -> !text.isEmpty()).orElse(id);
      if (!id.equals(defaultId)) {
        leaveOut(folder + "issuer/" + id, settings.mountPath() + "issuer/" + name);
        continue;
      }
      defaultSshIssuer = List.of(id, name);
      for (String half : List.of("public_key", "private_key")) {
        changes.put(folder + "ca_" + half, Json.of("key", issuer.get(half)));
      }
    }
    sshIssuers.clear();
  }

  private void leaveOut(String key, String path) {
    changes.remove(key);
    report.addLeftOut(target + " can't hold", path);
  }
}
