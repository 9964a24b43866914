package vaultsnapshot.cli.backups;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.account.AwsProfileChoice;
import vaultsnapshot.cli.options.SnapshotArgument;
import vaultsnapshot.cli.selection.CatalogConnection;
import vaultsnapshot.cli.selection.KeyDialog;
import vaultsnapshot.cli.selection.KeyPrompt;
import vaultsnapshot.cli.selection.SealKeyChange;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.catalog.SpareKeyFolder;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.SpareKeyMaker;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/** Creates a spare key. */
@Command(
    name = "spare-key",
    mixinStandardHelpOptions = true,
    header = "Let the recovery keys open snapshots if the KMS key is lost.",
    footer = {
      "  vault-snapshot spare-key",
      "  vault-snapshot spare-key backup.snap --spare-key spare.json"
    },
    description =
        "For clusters that unseal with AWS KMS. The command reads a snapshot while KMS works, asks for the recovery keys, encrypts the root key with them, and stores it in the cluster's folder. After each rekey, take a backup and run it again.")
public final class SpareKeyCommand implements Callable<Integer> {
  private final CommandContext context;

  @Mixin private final SnapshotArgument chosen = new SnapshotArgument();

  @Option(
      names = "--spare-key",
      paramLabel = "FILE",
      description = "Write the spare key to this new file instead of the bucket.")
  private Optional<Path> file = Optional.empty();

  public SpareKeyCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireDestination();
    try (TemporarySnapshot snapshot = TemporarySnapshot.fetch(context, chosen.value())) {
      SpareKey spare = make(snapshot.read());
      String location = file.isPresent() ? write(file.get(), spare) : store(snapshot, spare);
      context.print("Stored the spare key as " + location);
      context.print(
          file.isPresent()
              ? "Keep it with the snapshots. No audit checks it, so create a new one after each rekey."
              : "The daily audit reports if it no longer fits, for example after a rekey.");
      context.print(
          "To rehearse, run: vault-snapshot verify %s --decrypt --without-kms%s%s"
              .formatted(
                  Printable.shellWord(snapshot.location()),
                  file.isPresent() ? " --spare-key " + Printable.shellWord(location) : "",
                  AwsProfileChoice.typedOptions()));
    }
    return ExitCode.SUCCESS;
  }

  /** Fails before the holders of the keys have typed them. */
  private void requireDestination() throws InvalidInputException {
    if (file.isEmpty()) {
      if (SnapshotFile.find(chosen.value()).isPresent()
          || CatalogConnection.foreignKey(chosen.value()).isPresent()) {
        throw new InvalidInputException(
            "--spare-key",
            "is missing. This snapshot isn't in a cluster's folder, so name a file for the spare key");
      }
    } else if (Files.exists(file.get(), LinkOption.NOFOLLOW_LINKS)) {
      throw new InvalidInputException(
          "--spare-key", "the file exists. Older snapshots may need it, so choose a new name");
    } else if (!Files.isWritable(file.get().toAbsolutePath().resolveSibling("."))) {
      throw new InvalidInputException("--spare-key", "its folder doesn't exist or is read-only");
    }
  }

  private SpareKey make(SealedSnapshot sealed) throws IOException, InterruptedException {
    SpareKeyMaker.requireKms(sealed.seal());
    SealKeyChange.describe(context, sealed.location(), sealed.seal()).ifPresent(context::print);
    try (SnapshotUnsealer unsealer = KeyDialog.unsealer(context, Optional.empty());
        OpenSnapshot opened = unsealer.unsealWithSeal(sealed, KeyRequest.Owner.OBVIOUS);
        SpareKeyMaker maker = new SpareKeyMaker(opened)) {
      context.print(warning(maker.threshold(), sealed.takenAt()));
      return new KeyPrompt(
              context,
              KeyRequest.recoveryKeys(KeyRequest.Owner.OBVIOUS, List.of(maker.threshold())))
          .ask(shares -> maker.make(shares, context.clock().instant()));
    }
  }

  private static String warning(int threshold, Instant takenAt) {
    return """
    A spare key changes who can read this cluster's secrets:
      - Any %d of the recovery keys, a snapshot and the spare key open every secret, without KMS.
      - You can't take this back. The key that they find in one snapshot also opens later snapshots.
      - To lock them out of new data, run 'vault operator rotate' and rekey the root key. They can still read each secret that wasn't written again afterwards.
      - It doesn't help if the KMS key of the bucket is lost.
    It fits the cluster's keys of %s. After a later rekey, take a backup first.
    To create it, enter the recovery keys. To stop, press Ctrl-C.\
    """
        .formatted(threshold, takenAt);
  }

  private String store(TemporarySnapshot snapshot, SpareKey spare)
      throws IOException, InterruptedException {
    try (CatalogConnection store = CatalogConnection.openFor(context, snapshot.location())) {
      SpareKeyFolder folder = new SpareKeyFolder(store.catalog().bucket());
      return store.settings().location(folder.add(spare));
    }
  }

  private static String write(Path file, SpareKey spare) throws ExplainedException {
    try {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(file, spare.toJson(), StandardOpenOption.SYNC);
      return file.toString();
    } catch (IOException refused) {
      throw new ExplainedException(
          "The spare key can't be written to %s. Choose another file.".formatted(file), refused);
    }
  }
}
