package vaultsnapshot.cli;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.contents.KvSecret;
import vaultsnapshot.recovery.contents.KvSecrets;
import vaultsnapshot.recovery.contents.MissingFromSnapshotException;
import vaultsnapshot.recovery.contents.OpenSnapshot;

/** Prints the KV secrets of a snapshot. */
@Command(
    name = "kv",
    mixinStandardHelpOptions = true,
    header = "Show the secrets in a snapshot.",
    description =
        "You need the unseal keys that were valid when the snapshot was taken. See docs/recover.md.",
    synopsisSubcommandLabel = "COMMAND")
record KvCommand(CommandContext context) {
  /** Sorting needs the paths in memory, so a longer list is sorted in batches of this size. */
  private static final int BATCH_SIZE = 10_000;

  /** A batch of whole secrets would outlive the young generation, and memory would grow. */
  private record Row(String path, String text) {}

  private static final String ROW = "%-7s  %-30s  %s%n";
  private static final Gson JSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().serializeNulls().create();

  @Command(
      name = "list",
      mixinStandardHelpOptions = true,
      description = "List secrets with their newest version and its time.")
  int list(
      @Mixin SnapshotOption snapshot,
      @Parameters(
              paramLabel = "PATH",
              arity = "0..1",
              defaultValue = "",
              description = "List only this path and the secrets below it.")
          String path)
      throws IOException, InterruptedException {
    try (TemporarySnapshot file = snapshot.fetch(context);
        OpenSnapshot opened = snapshot.unseal(context, file.read())) {
      String folder = SecretPath.strip(path);
      List<Row> batch = new ArrayList<>();
      AtomicLong count = new AtomicLong();
      secrets(opened)
          .list(
              folder,
              secret -> {
                if (count.getAndIncrement() == 0) {
                  context.out().printf(ROW, "VERSION", "CREATED", "PATH");
                }
                batch.add(new Row(secret.path(), row(secret)));
                if (batch.size() == BATCH_SIZE) {
                  print(batch);
                }
              });
      print(batch);
      if (context.namespace().isEmpty() && !opened.namespaces().isEmpty()) {
        context.note(
            "For secrets of other namespaces, set VAULT_NAMESPACE. The snapshot has: "
                + Printable.line(String.join(", ", opened.namespaces())));
      }
      if (count.get() == 0) {
        throw new ExplainedException(
            "The snapshot contains no secrets%s. To see all paths, run 'kv list' without a path, or choose another snapshot with --snapshot."
                .formatted(folder.isEmpty() ? "" : " at " + folder));
      }
    }
    return ExitCode.SUCCESS;
  }

  private KvSecrets secrets(OpenSnapshot snapshot) throws IOException {
    return snapshot.namespace(context.namespace()).kvSecrets();
  }

  private void print(List<Row> rows) {
    rows.sort(Comparator.comparing(Row::path));
    // Writing each line separately would take most of the time.
    context.out().print(rows.stream().map(Row::text).collect(Collectors.joining()));
    rows.clear();
  }

  private static String row(KvSecret secret) {
    String path = Printable.line(secret.path());
    return ROW.formatted(field(secret, "version"), field(secret, "created_time"), path);
  }

  private static String field(KvSecret secret, String name) {
    return secret.metadata().map(metadata -> metadata.get(name)).map(KvCommand::text).orElse("-");
  }

  @Command(
      name = "get",
      mixinStandardHelpOptions = true,
      description = "Print a secret in the format of 'vault kv get'.")
  int get(
      @Mixin SnapshotOption snapshot,
      @Parameters(
              paramLabel = "PATH",
              converter = SecretPath.class,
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
              description = "Print only this field's value.")
          Optional<String> field,
      @Option(
              names = "--format",
              paramLabel = "FORMAT",
              defaultValue = "table",
              description = "Print a 'table' (default) or 'json'.")
          Format format)
      throws IOException, InterruptedException {
    try (TemporarySnapshot file = snapshot.fetch(context);
        OpenSnapshot opened = snapshot.unseal(context, file.read())) {
      KvSecret secret = read(secrets(opened), path, version);
      if (field.isPresent()) {
        printField(secret, field.get());
      } else if (format == Format.json) {
        printJson(secret);
      } else {
        secret.metadata().ifPresent(metadata -> printTable("Metadata", metadata));
        printTable("Data", secret.data());
      }
    }
    return ExitCode.SUCCESS;
  }

  /** Blanks at the end of a path count only if the snapshot has such a name. */
  private static KvSecret read(KvSecrets secrets, String path, Optional<Long> version)
      throws IOException, InterruptedException {
    try {
      return secrets.read(path.replaceFirst("/$", ""), version);
    } catch (MissingFromSnapshotException missing) {
      if (path.equals(path.strip())) {
        throw missing;
      }
      return secrets.read(SecretPath.strip(path), version);
    }
  }

  enum Format {
    table,
    json
  }

  private void printField(KvSecret secret, String name) throws IOException, InterruptedException {
    if (!secret.data().has(name)) {
      throw new ExplainedException(
          "%s has no field '%s'. Its fields are: %s"
              .formatted(
                  secret.path(), name, Printable.line(String.join(", ", secret.data().keySet()))));
    }
    String value = text(secret.data().get(name)) + "\n";
    // Programs need the exact value, but a terminal would obey its control characters.
    String shown = SafeOutput.isTerminal() ? Printable.lines(value) : value;
    context.out().writeBytes(shown.getBytes(StandardCharsets.UTF_8));
  }

  /** Prints the same JSON as Vault's API, without the fields that describe the request. */
  private void printJson(KvSecret secret) {
    Object data =
        secret.metadata().isPresent()
            ? Map.of("data", secret.data(), "metadata", secret.metadata().get())
            : secret.data();
    context.print(JSON.toJson(Map.of("data", data)));
  }

  private void printTable(String title, JsonObject values) {
    TextTable table = new TextTable().row("Key", "Value").row("---", "-----");
    values.keySet().stream().sorted().forEach(key -> table.row(key, text(values.get(key))));
    context.print("====== " + title + " ======\n" + table.text() + "\n");
  }

  private static String text(JsonElement value) {
    return value.isJsonPrimitive() ? value.getAsString() : value.toString();
  }
}
