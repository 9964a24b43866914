package vaultsnapshot.cli.inspect;

import com.google.gson.JsonObject;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.kv.ListedSecret;

/** Prints {@code kv list --json} as the secrets are read, so that memory use stays constant. */
final class KvJsonListing {
  private final CommandContext context;
  private final String namespacePrefix;
  private boolean isEmpty = true;

  KvJsonListing(CommandContext context, String namespacePrefix) {
    this.context = context;
    this.namespacePrefix = namespacePrefix;
  }

  void add(ListedSecret secret) {
    JsonObject row =
        Json.of(
            "path", namespacePrefix + secret.path(),
            "version", secret.newest().map(ListedSecret.Version::number),
            "createdAt", secret.newest().map(ListedSecret.Version::createdTime),
            "deleted", secret.isDeleted());
    context.out().print((isEmpty ? "{\"secrets\": [\n  " : ",\n  ") + row);
    isEmpty = false;
  }

  /** Don't call this after a failure: a program would take the partial list for complete. */
  void finish() {
    if (!isEmpty) {
      context.printRaw("\n]}");
    }
  }

  boolean isEmpty() {
    return isEmpty;
  }
}
