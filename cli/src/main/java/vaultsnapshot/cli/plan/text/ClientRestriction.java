package vaultsnapshot.cli.plan.text;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.VaultCommands;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * The kinds of items that can lock clients out just by being added. {@code undo} deletes nothing,
 * so they must stand out among other additions.
 */
enum ClientRestriction {
  QUOTA("sys/quotas/[^/]+/[^/]+"),
  MFA_ENFORCEMENT("(.+/)?identity/mfa/login-enforcement/[^/]+");

  private final Pattern pathPattern;

  ClientRestriction(String pathRegex) {
    this.pathPattern = Pattern.compile(pathRegex);
  }

  static Optional<ClientRestriction> ofPath(String path) {
    return Stream.of(values())
        .filter(restriction -> restriction.pathPattern.matcher(path).matches())
        .findFirst();
  }

  /** Returns what an added item can cause, and what to do about it. */
  String advice(FullPath item, VaultCommands vaultCommands) {
    if (this == MFA_ENFORCEMENT) {
      // Deleting an enforcement widens access, so there is no command to paste.
      return "logins that it covers fail without MFA, so check that it is intended";
    }
    if (item.text().startsWith("sys/" + Quotas.PAUSE_QUOTA_PREFIX)) {
      return "belongs to a pause, so only 'end-pause' should remove it";
    }
    return "requests above its limit get HTTP 429"
        + vaultCommands.deleteLine("", item).map(". If it is a mistake, run:"::concat).orElse("");
  }
}
