package vaultsnapshot.core.archive;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import vaultsnapshot.core.stream.Crc32c;

/**
 * Verifies a snapshot archive while it streams. It rejects missing files, wrong hashes and trailing
 * bytes.
 *
 * <p>It accepts files that it doesn't know, because an upgrade of Vault may add some, and that must
 * not stop the backups. A backup lists them in its receipt, and logs a warning.
 */
public final class ArchiveVerifier {
  private static final int MAX_UNKNOWN_DESCRIPTIONS = 20;

  /** The most bytes of each entry that a callback receives, so that memory use stays constant. */
  static final int ENTRY_HEAD_BYTES = 4 << 10;

  private ArchiveVerifier() {}

  /** Reads and verifies an archive to its end, on one core. Doesn't close the stream. */
  public static VerifiedSnapshot verify(InputStream archive) throws IOException {
    return verify(
        archive, Threading.SINGLE, LongLivedSize.MIN_ENTRY_HEAD_BYTES, (_, _, _) -> {}, _ -> {});
  }

  /**
   * Verifies an archive on several cores, and passes its storage entries to a callback in the order
   * of their keys. Rely on the entries only after this method has returned, because a damaged
   * archive can contain anything.
   *
   * @param onEntry receives the storage key and value of each entry, cut off after 4 KiB
   */
  public static VerifiedSnapshot verify(InputStream archive, BiConsumer<String, byte[]> onEntry)
      throws IOException {
    EntryHead.Receiver receiver =
        (entry, _, _) ->
            onEntry.accept(new String(entry.key(), StandardCharsets.UTF_8), entry.value());
    return verify(
        archive, Threading.PARALLEL, ENTRY_HEAD_BYTES, receiver, /* onSealedSums= */ _ -> {});
  }

  public static VerifiedSnapshot verify(
      InputStream archive, Threading threading, SealFingerprint.Collector sealCollector)
      throws IOException {
    EntryHead.Receiver onEntry = (entry, _, _) -> sealCollector.addEntry(entry);
    return verify(archive, threading, ENTRY_HEAD_BYTES, onEntry, sealCollector::addSealedSums);
  }

  private static VerifiedSnapshot verify(
      InputStream archive,
      Threading threading,
      int entryHeadBytes,
      EntryHead.Receiver onEntry,
      Consumer<byte[]> onSealedSums)
      throws IOException {
    Crc32c crc32c = new Crc32c();
    try (StreamHasher archiveHasher = new StreamHasher(threading);
        StreamHasher stateHasher = new StreamHasher(threading)) {
      CompressedInput compressedInput =
          new CompressedInput(
              archive,
              (bytes, length) -> {
                archiveHasher.add(bytes, 0, length);
                crc32c.update(bytes, length);
              });
      try (ArchiveReader reader = new ArchiveReader(compressedInput)) {
        reader.setStateHasher(stateHasher);
        ArchiveReader.EntrySummary summary = reader.scanEntries(entryHeadBytes, onEntry);
        List<String> unknownContent = verifyEnd(reader, summary.sealLayoutCheck(), onSealedSums);
        return new VerifiedSnapshot(
            compressedInput.bytesRead(),
            archiveHasher.finish(),
            crc32c.base64(),
            reader.meta(),
            summary.entryCount(),
            summary.longLivedSize(),
            summary.leaderSha256(),
            unknownContent);
      }
    }
  }

  /**
   * Verifies a new reader from {@link ArchiveReader#openHashing} on several cores, copies its
   * {@code state.bin} to {@code stateOutput}, and describes any unknown content.
   */
  public static List<String> unpack(
      ArchiveReader reader,
      OutputStream stateOutput,
      int entryHeadBytes,
      EntryHead.Receiver onEntry)
      throws IOException {
    try (StreamHasher hasher = new StreamHasher(Threading.PARALLEL, stateOutput)) {
      reader.setStateHasher(hasher);
      ArchiveReader.EntrySummary summary = reader.scanEntries(entryHeadBytes, onEntry);
      return verifyEnd(reader, summary.sealLayoutCheck(), /* onSealedSums= */ _ -> {});
    }
  }

  /** Reads and verifies what follows {@code state.bin}, and describes any unknown content. */
  static List<String> verifyEnd(
      ArchiveReader reader, SealLayoutCheck sealLayoutCheck, Consumer<byte[]> onSealedSums)
      throws IOException {
    byte[] sums = reader.readSums();
    // Only check that SHA256SUMS.sealed isn't empty, because decrypting it needs the seal.
    byte[] sealedSums = reader.readSealedSums();
    onSealedSums.accept(sealedSums);
    if (sealedSums.length == 0) {
      throw DamagedArchiveException.truncated(
          "SHA256SUMS.sealed is empty, because the server couldn't encrypt the checksums. Its log says why");
    }
    TarReader tarReader = reader.finishTar();
    List<String> unknownContent = new ArrayList<>();
    sealLayoutCheck.unsupportedReason().ifPresent(unknownContent::add);
    unknownContent.addAll(tarReader.describeUnknownMembers());
    // This throws if a hash differs, and returns only the lines that it doesn't understand.
    unknownContent.addAll(Sha256Sums.verify(sums, tarReader.sha256ByMember()));
    reader.finishGzip();
    if (reader.meta().version() != SnapshotMeta.KNOWN_VERSION) {
      unknownContent.add("meta.json Version " + reader.meta().version());
    }
    return unknownContent.stream().limit(MAX_UNKNOWN_DESCRIPTIONS).toList();
  }
}
