package vaultsnapshot.cli.inspect;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.options.SnapshotArgument;
import vaultsnapshot.cli.options.SpareKeyOption;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.inspect.usage.StorageUsage;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** Shows what fills a cluster's storage. */
@Command(
    name = "usage",
    mixinStandardHelpOptions = true,
    header = "Show what fills the cluster's storage.",
    footer = {"  vault-snapshot usage", "  vault-snapshot usage 2026-11-22 --without-keys"},
    description =
        "The command counts the entries of a snapshot by secrets engine, folder, login method and lease. It shows two levels of folders, each with all that is below it. You need the unseal keys that were valid when the snapshot was taken, unless you add --without-keys.")
public final class UsageCommand implements Callable<Integer> {
  private static final int SHOWN = 10;

  private final CommandContext context;

  @Mixin private final SnapshotArgument chosen = new SnapshotArgument();

  @Option(
      names = "--without-keys",
      description = "Show only what isn't encrypted: UUIDs instead of the engines' names.")
  private boolean withoutKeys;

  @Option(names = "--json", description = "Print JSON, with all rows and exact sizes.")
  private boolean json;

  @Mixin private final SpareKeyOption spareKey = new SpareKeyOption();

  public UsageCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (TemporarySnapshot file = TemporarySnapshot.fetch(context, chosen.value());
        StagedFile scratch = StagedFile.createIn(context.temporaryFolder())) {
      StorageUsage usage = read(file.read(), scratch);
      if (json) {
        context.printData(
            RecordJson.print(
                    Json.of(
                        "parts",
                        toJson(usage.parts()),
                        "folders",
                        toJson(usage.folders()),
                        "leases",
                        toJson(usage.leases())))
                .strip());
        return ExitCode.SUCCESS;
      }
      print("ENGINES AND LOGIN METHODS", usage.parts());
      print("LARGEST FOLDERS", usage.folders());
      print("LEASES", usage.leases());
    }
    return ExitCode.SUCCESS;
  }

  private StorageUsage read(SealedSnapshot sealed, StagedFile scratch)
      throws IOException, InterruptedException {
    if (withoutKeys) {
      return StorageUsage.of(sealed, scratch);
    }
    try (OpenSnapshot snapshot = spareKey.unseal(context, sealed)) {
      return StorageUsage.of(snapshot, scratch);
    }
  }

  private static List<JsonObject> toJson(List<StorageUsage.Size> sizes) {
    return sizes.stream()
        .map(size ->
            Json.of("name", size.name(), "entries", size.entries(), "sizeBytes", size.bytes()))
        .toList();
  }

  private void print(String title, List<StorageUsage.Size> sizes) {
    if (sizes.isEmpty()) {
      return;
    }
    TextTable table = new TextTable(0, 1).row("SIZE", "ENTRIES", title);
    sizes.stream()
        .limit(SHOWN)
        .forEach(size ->
            table.row(Amounts.size(size.bytes()), Long.toString(size.entries()), size.name()));
    if (sizes.size() > SHOWN) {
      table.row("", "", "... and " + Amounts.count(sizes.size() - SHOWN, "smaller one"));
    }
    context.print(table.text() + "\n");
  }
}
