package vaultsnapshot.cli.inspect;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.cli.options.SnapshotReadOptions;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.cli.terminal.TerminalProbe;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecretReader;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.paths.PathCorrections;

/** Prints the KV secrets of a snapshot. */
@Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.MAY_GUESS_STACK})
@Command(
    name = "kv",
    mixinStandardHelpOptions = true,
    header = "List and print the KV secrets in a snapshot.",
    footer = {"  vault-snapshot kv list secret/app", "  vault-snapshot kv get secret/app/db"},
    description =
        "You need the unseal keys that were valid when the snapshot was taken. See docs/recover/open.md.",
    synopsisSubcommandLabel = "COMMAND")
public record KvCommand(CommandContext context) {
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().serializeNulls().create();

  @Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.READS_VAULT_VARIABLES, Trait.HAS_HISTORY_OPTION})
  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      footer = {
        "  vault-snapshot kv list",
        "  vault-snapshot kv list secret/app --snapshot 2026-11-22"
      },
      description = "List secrets with their latest version and its timestamp.")
  int list(
      @Mixin SnapshotReadOptions options,
      @Parameters(
              paramLabel = "PATH",
              arity = "0..1",
              defaultValue = "",
              description = "List only this path and the secrets below it.")
          String path,
      @Option(names = "--json", description = "Print JSON.") boolean json)
      throws IOException, InterruptedException {
    options.warnIfPathIsFile(context, List.of(path));
    try (UnpackedSnapshot unpacked = options.fetch(context);
        UnsealedSnapshot snapshot = options.decrypt(context, unpacked)) {
      String strippedPath = VaultPathConverter.trimSlashes(path);
      String namespacePrefix = snapshot.namespacePrefixOf(context.namespace(), strippedPath + "/");
      String relativePath =
          VaultPathConverter.trimSlashes((strippedPath + "/").substring(namespacePrefix.length()));
      boolean isEmpty =
          json
              ? printJsonAndCheckEmpty(snapshot, namespacePrefix, relativePath)
              : printTableAndCheckEmpty(snapshot, namespacePrefix, relativePath);
      reportChildNamespaces(snapshot, namespacePrefix);
      if (isEmpty) {
        throw new ExplainedException(
            "The snapshot contains no secrets%s. To see all paths, run 'kv list' without a path, or choose another snapshot with --snapshot.%s"
                .formatted(
                    strippedPath.isEmpty() ? "" : " at " + strippedPath,
                    options.otherToolSnapshotsHint(context)));
      }
    }
    return ExitCode.SUCCESS;
  }

  private boolean printTableAndCheckEmpty(
      UnsealedSnapshot snapshot, String namespacePrefix, String relativePath)
      throws IOException, InterruptedException {
    KvListing listing = new KvListing(context, namespacePrefix);
    try {
      secrets(snapshot, namespacePrefix).list(relativePath, listing::add);
    } finally {
      listing.finish(); // Unlike JSON, the table is still printed after a failure.
    }
    return listing.isEmpty();
  }

  private boolean printJsonAndCheckEmpty(
      UnsealedSnapshot snapshot, String namespacePrefix, String relativePath)
      throws IOException, InterruptedException {
    KvJsonListing listing = new KvJsonListing(context, namespacePrefix);
    secrets(snapshot, namespacePrefix).list(relativePath, listing::add);
    listing.finish();
    return listing.isEmpty();
  }

  /** The namespace is {@code VAULT_NAMESPACE} followed by {@code namespacePrefix}. */
  private KvSecretReader secrets(UnsealedSnapshot snapshot, String namespacePrefix)
      throws IOException {
    return new KvSecretReader(
        snapshot.namespace(VaultPathConverter.trimSlashes(envNamespacePrefix() + namespacePrefix)));
  }

  private String envNamespacePrefix() {
    return FullPath.namespacePrefix(context.namespace());
  }

  private void reportChildNamespaces(UnsealedSnapshot snapshot, String namespacePrefix)
      throws IOException {
    String listedNamespace = envNamespacePrefix() + namespacePrefix;
    List<String> childNamespaces =
        snapshot.namespacePathPrefixes().stream()
            .filter(path -> path.startsWith(listedNamespace) && !path.equals(listedNamespace))
            .map(path -> path.substring(envNamespacePrefix().length()))
            .toList();
    if (!childNamespaces.isEmpty()) {
      context.printStderr(
          "To list secrets in another namespace, prefix the path with one of these: "
              + TerminalText.escapeLine(String.join(", ", childNamespaces)));
    }
  }

  @Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.READS_VAULT_VARIABLES, Trait.HAS_HISTORY_OPTION})
  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      footer = {
        "  vault-snapshot kv get secret/app/db",
        "  vault-snapshot kv get secret/app/db --field password --snapshot backup.snap"
      },
      description = "Print a secret in the format of 'vault kv get'.")
  int get(
      @Mixin SnapshotReadOptions options,
      @Parameters(
              paramLabel = "PATH",
              converter = VaultPathConverter.class,
              description = "The secret, such as secret/app/db.")
          String path,
      @Option(
              names = "--secret-version",
              paramLabel = "NUMBER",
              description = "Print this version instead of the newest.")
          Optional<Long> version,
      @Option(
              names = "--field",
              paramLabel = "NAME",
              description =
                  "Print only this field's value as plain text, with a line break after it only on a terminal. Ignores --format.")
          Optional<String> field,
      @Option(
              names = "--format",
              paramLabel = "FORMAT",
              defaultValue = "table",
              description = "Print a 'table' (default) or 'json'.")
          Format format,
      @Option(names = "--json", description = "The same as --format json.") boolean json)
      throws IOException, InterruptedException {
    try (UnpackedSnapshot unpacked = options.fetch(context);
        UnsealedSnapshot snapshot = options.decrypt(context, unpacked)) {
      String namespacePrefix = snapshot.namespacePrefixOf(context.namespace(), path);
      if (path.equals(namespacePrefix)) {
        throw new ExplainedException(
            "%s is a namespace. To list its secrets, use 'kv list' instead of 'kv get'."
                .formatted(TerminalText.escapeLine(path)));
      }
      KvSecret secret;
      try {
        String relativePath = path.substring(namespacePrefix.length());
        secret = read(secrets(snapshot, namespacePrefix), relativePath, version);
      } catch (MissingFromSnapshotException missing) {
        String message =
            PathCorrections.correctionAdvice(snapshot, context.namespace(), path)
                .map(advice ->
                    "%s isn't in this snapshot. %s"
                        .formatted(TerminalText.escapeLine(path), advice))
                .orElse(missing.getMessage());
        throw new ExplainedException(message + options.otherToolSnapshotsHint(context), missing);
      }
      if (secret.isDeleted()) {
        context.printStderr(
            "This version was deleted before the snapshot was taken. The snapshot still contains its data, because the version wasn't destroyed.");
      }
      if (field.isPresent()) {
        printField(secret, field.get());
      } else if (json || format == Format.json) {
        printJson(secret);
      } else {
        secret.versionMetadata().ifPresent(metadata -> printTable("Metadata", metadata));
        printTable("Data", secret.data());
      }
    }
    return ExitCode.SUCCESS;
  }

  /** Tries the exact path first. If that is missing and has whitespace at an end, trims it. */
  private static KvSecret read(KvSecretReader secrets, String path, Optional<Long> version)
      throws IOException, InterruptedException {
    try {
      return secrets.read(path.replaceFirst("/$", ""), version);
    } catch (MissingFromSnapshotException missing) {
      if (path.equals(path.strip())) {
        throw missing;
      }
      return secrets.read(VaultPathConverter.trimSlashes(path), version);
    }
  }

  enum Format {
    table,
    json
  }

  private void printField(KvSecret secret, String name) throws IOException, InterruptedException {
    if (!secret.data().has(name)) {
      String names = TerminalText.escapeLine(String.join(", ", secret.data().keySet()));
      throw new ExplainedException(
          "%s has no field '%s'. Its fields are: %s".formatted(secret.path(), name, names));
    }
    String value = text(secret.data().get(name));
    // A terminal would interpret control characters, but programs need the exact value.
    String printed =
        TerminalProbe.isTerminal(TerminalProbe.STDOUT)
            ? TerminalText.escapeKeepingLineBreaks(value) + "\n"
            : value;
    context.out().writeBytes(printed.getBytes(StandardCharsets.UTF_8));
  }

  /** Prints the same JSON as Vault's API, without the fields that describe the request. */
  private void printJson(KvSecret secret) {
    Object data =
        secret.versionMetadata().isPresent()
            ? new TreeMap<>(
                Map.of("data", secret.data(), "metadata", secret.versionMetadata().get()))
            : secret.data();
    context.printRaw(GSON.toJson(Map.of("data", data)));
  }

  private void printTable(String title, JsonObject values) {
    TextTable table = new TextTable().addRow("Key", "Value").addRow("---", "-----");
    values.keySet().stream().sorted().forEach(key -> table.addRow(key, text(values.get(key))));
    context.printRaw("====== " + title + " ======\n" + table.text() + "\n");
  }

  private static String text(JsonElement value) {
    return value.isJsonPrimitive() ? value.getAsString() : value.toString();
  }
}
