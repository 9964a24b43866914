package vaultsnapshot.cli.inspect;

import com.google.gson.JsonObject;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.kv.ListedSecret;

/**
 * Prints {@code kv list --json} as the secrets are read, so that memory use doesn't grow with their
 * number.
 */
final class KvJsonListing {
  private final CommandContext context;
  private final String namespacePrefix;
  private boolean isEmpty = true;

  /**
   * Creates a listing that puts the namespace prefix, as the user typed it, before each secret's
   * path.
   */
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

  /**
   * Closes the JSON list. It isn't called after a failure, so that no program mistakes a partial
   * list for a complete one.
   */
  void finish() {
    if (!isEmpty) {
      context.printData("\n]}");
    }
  }

  boolean isEmpty() {
    return isEmpty;
  }
}
