package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.catalog.SpareKeyStore;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.files.TextFile;
import vaultsnapshot.recovery.history.HistoryLocation;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.unseal.SpareKeySource;

/**
 * Finds the spare keys that a command can use to decrypt a snapshot without KMS.
 *
 * @param givenKey the key from {@code --spare-key}, to use instead of those in the S3 bucket
 */
record SpareKeySearch(CommandContext context, Optional<SpareKey> givenKey)
    implements SpareKeySource {
  private static final String SPARE_KEY_FILE_ADVICE =
      "If you saved a file with 'vault-snapshot spare-key' while KMS still worked, add --spare-key FILE. That file and your recovery keys can decrypt the snapshot without KMS.";

  /** Reads the file immediately, so that a wrong one is reported before any download. */
  static SpareKeySearch of(CommandContext context, Optional<Path> file)
      throws InvalidInputException {
    return new SpareKeySearch(
        context, file.isPresent() ? Optional.of(read(file.get())) : Optional.empty());
  }

  private static SpareKey read(Path file) throws InvalidInputException {
    try (InputStream in = Files.newInputStream(file)) {
      return SpareKey.fromJson(file.toString(), TextFile.decode(in.readNBytes(SpareKey.MAX_BYTES)));
    } catch (ExplainedException invalid) {
      throw new InvalidInputException("--spare-key", invalid.getMessage());
    } catch (TextFile.EncodingException wrongEncoding) {
      throw new InvalidInputException("--spare-key", file + " " + wrongEncoding.getMessage());
    } catch (IOException unreadable) {
      // Don't repeat the file name, because a user may have passed an actual key to this option.
      throw new InvalidInputException(
          "--spare-key",
          "the file can't be read. Specify the file that 'vault-snapshot spare-key' wrote");
    }
  }

  @Override
  public FoundSpareKeys find(SealedSnapshot snapshot) throws IOException, InterruptedException {
    if (givenKey.isPresent()) {
      return new FoundSpareKeys(List.of(givenKey.get()), SPARE_KEY_FILE_ADVICE);
    }
    if (isStoredInS3ByThisTool(snapshot)) {
      return findInBucketOf(snapshot.location());
    }
    Optional<HistoryLocation> history = context.historyOption().location();
    if (history.isPresent()) {
      return history.get().isInS3()
          ? findInBucket(() -> BucketConnection.openHistory(context, history.get()))
          : new FoundSpareKeys(List.of(), SPARE_KEY_FILE_ADVICE);
    }
    if (context.environment().text("SNAPSHOT_BUCKET").isPresent()) {
      return findInBucketOf(SnapshotSelector.NEWEST); // This selects the configured bucket.
    }
    return new FoundSpareKeys(List.of(), SPARE_KEY_FILE_ADVICE);
  }

  private FoundSpareKeys findInBucketOf(String argument) throws IOException, InterruptedException {
    return findInBucket(() -> BucketConnection.openFor(context, argument));
  }

  private FoundSpareKeys findInBucket(IoSupplier<BucketConnection> connectTask)
      throws IOException, InterruptedException {
    try (BucketConnection connection = connectTask.get()) {
      SpareKeyStore keyStore = new SpareKeyStore(connection.newCatalog().bucket());
      // The advice below is only shown if the list of keys is empty.
      String location = connection.settings().s3Url(keyStore.prefix());
      return new FoundSpareKeys(
          readAll(keyStore),
          "There is no spare key in %s. %s".formatted(location, SPARE_KEY_FILE_ADVICE));
    } catch (ExplainedException unreadable) {
      return new FoundSpareKeys(
          List.of(),
          SPARE_KEY_FILE_ADVICE
              + " Searching the bucket for spare keys failed: "
              + unreadable.getMessage());
    }
  }

  private List<SpareKey> readAll(SpareKeyStore keyStore) throws IOException, InterruptedException {
    List<SpareKey> spareKeys = new ArrayList<>();
    for (String s3Key : keyStore.list()) {
      try {
        Optional<String> text = keyStore.readText(s3Key);
        if (text.isPresent()) {
          spareKeys.add(SpareKey.fromJson(s3Key, text.get()));
        }
      } catch (ExplainedException unusable) {
        context.printStderr("Skipping a spare key. " + unusable.getMessage());
      }
    }
    return spareKeys;
  }

  private static boolean isStoredInS3ByThisTool(SealedSnapshot snapshot) {
    return BucketConnection.isS3Uri(snapshot.location())
        && BucketConnection.otherToolS3Key(snapshot.location()).isEmpty();
  }
}
