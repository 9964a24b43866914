package vaultsnapshot.programs.demo;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;

/** The data of a small online shop. {@code docs/tutorial.md} uses its names. */
record Company(BaoApi admin) {
  static final String BAD_APPLY =
      """
      set -e
      vault policy delete mailer
      echo 'path "secret/*" { capabilities = ["read", "delete"] }' | vault policy write web -
      vault kv put secret/web/config api_url=https://staging.example.com
      """;

  /** Fills a cluster that has KV v2 and AppRole, and returns the web application's login. */
  BaoSetup.AppRole create() {
    secret("payments/db", Json.of("username", "payments", "password", "correct-horse"));
    secret("payments/stripe", Json.of("api_key", "first-key"));
    secret(
        "web/config",
        Json.of("api_url", "https://api.example.com", "session_key", "battery-staple"));
    secret("mailer/smtp", Json.of("host", "smtp.example.com", "password", "first-password"));

    BaoSetup setup = new BaoSetup(admin);
    for (String team : List.of("payments", "web", "mailer")) {
      setup.policy(team, "path \"secret/data/%s/*\" { capabilities = [\"read\"] }".formatted(team));
    }
    setup.enableAuth("userpass", "userpass");
    employ("ann", "payments");
    employ("bob", "web");

    admin.post("sys/mounts/transit", Json.of("type", "transit"));
    admin.post("transit/keys/card-numbers");
    admin.post("sys/mounts/pki", Json.of("type", "pki"));
    admin.post(
        "pki/root/generate/internal", Json.of("common_name", "Example CA", "key_type", "ec"));
    admin.post(
        "pki/roles/services",
        Json.of("allowed_domains", "example.com", "allow_subdomains", true, "ttl", "24h"));

    setup.appRole("approle", "mailer", List.of("mailer"), Map.of("token_ttl", "1h"));
    return setup.appRole("approle", "web", List.of("web"), Map.of("token_ttl", "1h"));
  }

  /** Gives {@code diff} something to show between the first two backups. */
  void rotatePassword() {
    secret("mailer/smtp", Json.of("host", "smtp.example.com", "password", "second-password"));
  }

  /** Creates a user who gets the team's policy through a group. */
  private void employ(String name, String team) {
    new BaoSetup(admin).user("userpass", name, "playground", List.of());
    String entity = admin.post("identity/entity", Json.of("name", name)).text("id");
    String accessor = admin.get("sys/auth/userpass").text("accessor");
    admin.post(
        "identity/entity-alias",
        Json.of("name", name, "canonical_id", entity, "mount_accessor", accessor));
    admin.post(
        "identity/group", Json.of("name", team, "policies", team, "member_entity_ids", entity));
  }

  private void secret(String path, JsonObject fields) {
    admin.post("secret/data/" + path, Json.of("data", fields));
  }
}
