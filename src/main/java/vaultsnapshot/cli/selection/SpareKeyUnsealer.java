package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.catalog.SpareKeyFolder;
import vaultsnapshot.core.config.TextDecoder;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.SpareKeys;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/** Finds a command's spare keys, and asks for the recovery keys. Closing it erases them. */
final class SpareKeyUnsealer implements AutoCloseable {
  private final CommandContext context;
  private final Optional<SpareKey> given;
  private List<byte[]> lastKeys = List.of();

  SpareKeyUnsealer(CommandContext context, Optional<SpareKey> given) {
    this.context = context;
    this.given = given;
  }

  /** Reads the file of {@code --spare-key}. */
  static SpareKey read(Path file) throws InvalidInputException {
    try (InputStream in = Files.newInputStream(file)) {
      return SpareKey.fromJson(
          file.toString(), TextDecoder.decode(in.readNBytes(SpareKey.MAX_BYTES)));
    } catch (ExplainedException invalid) {
      throw new InvalidInputException("--spare-key", invalid.getMessage());
    } catch (IOException unreadable) {
      // People can mistake the option for a place to type a key.
      throw new InvalidInputException(
          "--spare-key",
          "the file can't be read. Name the file that 'vault-snapshot spare-key' wrote");
    }
  }

  /**
   * Returns the spare keys for a snapshot's KMS key.
   *
   * @param failure begins the message if there is none
   */
  SpareKeys find(SealedSnapshot snapshot, String failure) throws IOException, InterruptedException {
    List<SpareKey> all = new ArrayList<>(given.stream().toList());
    String advice = "If you have a spare key in a file, add --spare-key FILE.";
    if (given.isEmpty()
        && (isInFolder(snapshot) || context.environment().text("SNAPSHOT_BUCKET").isPresent())) {
      try (CatalogConnection store =
          CatalogConnection.openFor(
              context, isInFolder(snapshot) ? snapshot.location() : SnapshotSelector.NEWEST)) {
        SpareKeyFolder folder = new SpareKeyFolder(store.catalog().bucket());
        addStored(folder, all);
        advice =
            "There is no spare key in %s. %s"
                .formatted(store.settings().location(folder.prefix()), advice);
      } catch (ExplainedException unreadable) {
        advice = advice + " The search in the bucket failed: " + unreadable.getMessage();
      }
    }
    SpareKeys fitting = new SpareKeys(snapshot, all);
    if (fitting.isEmpty()) {
      throw new ExplainedException(
          failure
              + "\n"
              + (all.isEmpty()
                  ? advice
                  : "No spare key can be used, because the snapshot names another KMS key than theirs: %s. It comes from another cluster or time, or is forged."
                      .formatted(
                          Problems.firstOf(
                              all.stream().map(SpareKey::kmsKeyArn).distinct().toList(), ", "))));
    }
    return fitting;
  }

  private void addStored(SpareKeyFolder folder, List<SpareKey> all)
      throws IOException, InterruptedException {
    for (String key : folder.list()) {
      try {
        Optional<String> text = folder.text(key);
        if (text.isPresent()) {
          all.add(SpareKey.fromJson(key, text.get()));
        }
      } catch (ExplainedException unusable) {
        context.note("Skipping a spare key. " + unusable.getMessage());
      }
    }
  }

  /** Returns whether a spare key has opened a snapshot before. */
  boolean hasKeys() {
    return !lastKeys.isEmpty();
  }

  /** Decrypts a snapshot, and says what that leaves unchecked. The caller closes it. */
  OpenSnapshot unseal(SealedSnapshot snapshot, SpareKeys spares)
      throws IOException, InterruptedException {
    String stored = describeStoring(snapshot);
    if (!lastKeys.isEmpty()) {
      try {
        OpenSnapshot opened = spares.unseal(lastKeys);
        context.note("Opened with a spare key, and not checked for forgery." + stored);
        return opened;
      } catch (WrongKeyException otherKeys) {
        // The user enters them.
      }
    }
    context.note(
        "Using a spare key for the snapshot %s. Without KMS, the sealed checksums can't be checked, so somebody could have removed entries or put older ones back. 'vault-snapshot verify' compares a snapshot with its receipt, which shows accidents but not forgery.%s"
            .formatted(Printable.line(snapshot.location()), stored));
    if (!spares.hasRecoveryKeysOfSnapshot()) {
      context.note(
          "The cluster's recovery keys may have been replaced. Use the keys that were valid when a spare key was created: %s. While KMS works, create one for the present keys with 'vault-snapshot spare-key'."
              .formatted(spares.times()));
    }
    return new KeyPrompt(context, "the snapshot's recovery key", spares.thresholds())
        .ask(shares -> {
          OpenSnapshot opened = spares.unseal(shares);
          close();
          lastKeys = shares.stream().map(byte[]::clone).toList();
          return opened;
        });
  }

  /** A writer can choose an object's name and metadata, but not this time. */
  private static String describeStoring(SealedSnapshot snapshot) {
    return snapshot
        .source()
        .storedAt()
        .map(
            " S3 stored this object at %s. If that is much later than its backup ran, don't trust it."
                ::formatted)
        .orElse("");
  }

  private static boolean isInFolder(SealedSnapshot snapshot) {
    return CatalogConnection.isAddress(snapshot.location())
        && CatalogConnection.foreignKey(snapshot.location()).isEmpty();
  }

  @Override
  public void close() {
    lastKeys.forEach(key -> Arrays.fill(key, (byte) 0));
    lastKeys = List.of();
  }
}
