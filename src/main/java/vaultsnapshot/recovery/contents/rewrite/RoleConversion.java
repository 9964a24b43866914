package vaultsnapshot.recovery.contents.rewrite;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.contents.ServerVersion;

/** Converts roles and users for the other product, and names the options that it ignores. */
record RoleConversion(ServerVersion target, ChangedEntries changes, RewriteReport report) {
  private static final Set<String> TYPES =
      Set.of("pki", "userpass", "approle", "cert", "jwt", "oidc", "kubernetes");

  private static final List<String> VAULTS_OPTIONS =
      List.of("serial_number_source", "alias_metadata");
  private static final List<String> OPENBAOS_OPTIONS =
      List.of(
          "not_after_bound", "not_before_bound", "allowed_ip_sans_cidr", "token_strictly_bind_ip");

  /** With these values, an option does what the other product always does. */
  private static final Set<String> NEUTRAL =
      Set.of("null", "false", "\"\"", "[]", "{}", "\"permit\"", "\"json-csr\"");

  /** No password changes at an unexpected time before the user has chosen a period. */
  private static final Duration LONG_PERIOD = Duration.ofDays(365);

  void convert(MountEntry entry) throws IOException {
    if (entry.is("database", "static-role/")) {
      replaceSchedule(entry);
    } else if (TYPES.contains(entry.mount().type())
        && entry.name().matches("(role|user|cert)/.+")) {
      JsonObject role = entry.json().read();
      for (String option : target.openBao() ? VAULTS_OPTIONS : OPENBAOS_OPTIONS) {
        if (!NEUTRAL.contains(String.valueOf(role.get(option)))) {
          report.addLeftOut(
              "%s ignores the option %s of".formatted(target, option), apiPath(entry));
        }
      }
    }
  }

  private static String apiPath(MountEntry entry) {
    String kind = entry.name().replaceFirst("/.*", "");
    return entry.pathIn(entry.mount().isLogin() && kind.equals("role") ? "role/" : kind + "s/");
  }

  /**
   * OpenBao has no schedules, and changes the password of a role without a period many times a
   * second. Vault crashes if such a role comes back.
   */
  private void replaceSchedule(MountEntry entry) throws IOException {
    JsonObject role = entry.json().read();
    JsonObject account = Json.objectOrEmpty(role, "static_account");
    if (Json.wholeNumber(account, "rotation_period").orElse(0L) == 0) {
      account.keySet().removeAll(List.of("rotation_schedule", "rotation_window", "schedule"));
      account.addProperty("rotation_period", LONG_PERIOD.toNanos());
      changes.put(entry.key(), role);
      report.addTask(
          "OpenBao has no rotation_schedule, so these roles get a rotation_period of one year. Set your own",
          entry.pathIn("static-roles/"));
    }
  }
}
