package vaultsnapshot.recovery.snapshot.edit;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.output.CountingOutputStream;
import org.apache.commons.io.output.NullOutputStream;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * The records of the mounts that a pause recovers as a whole. They are streamed from the older
 * snapshot, because they may not fit in memory.
 */
final class MountRecords {
  private final UnsealedSnapshot older;
  private final Keyring clusterKeyring;
  private final List<String> prefixes;
  private final Set<String> leftOutKeys;
  private final Map<String, byte[]> replacements;

  /** Copies the re-encrypted records from a temporary file, by their mount's storage prefix. */
  private final Map<String, RewrittenArchive.EntryWriter> reencrypted = new HashMap<>();

  private final long sizeBytes;
  private byte[] hash;

  /**
   * Reads the records once, to get their hash, and their size, which re-encryption doesn't change.
   *
   * @param replacements the encrypted values that replace those of static roles and library
   *     check-outs, by storage key. They mark the passwords as needing a rotation
   */
  MountRecords(
      UnsealedSnapshot older,
      Keyring clusterKeyring,
      List<String> prefixes,
      Set<String> leftOutKeys,
      Map<String, byte[]> replacements)
      throws IOException {
    this.older = older;
    this.clusterKeyring = clusterKeyring;
    this.prefixes = EntryReader.inArchiveOrder(prefixes);
    this.leftOutKeys = leftOutKeys;
    this.replacements = replacements;
    CountingOutputStream counter = new CountingOutputStream(NullOutputStream.INSTANCE);
    MessageDigest digest = Sha256.newDigest();
    OutputStream out = new DigestOutputStream(counter, digest);
    try (EntryReader reader = new EntryReader(older.archive().open())) {
      for (String prefix : this.prefixes) {
        writeRecords(reader, prefix, EntryReader::serializedEntry, out);
      }
    }
    sizeBytes = counter.getByteCount();
    hash = digest.digest();
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** Returns the SHA-256 of all records, as {@link #writeTo} writes them. */
  byte[] hash() {
    return hash;
  }

  /** Re-encrypts the records into the file, if the cluster lacks one of the snapshot's keys. */
  void reencryptIfNeeded(TempFile file) throws IOException {
    if (clusterKeyring.hasAllKeysOf(older.keyring())) {
      return;
    }
    file.requireSpace(sizeBytes);
    MessageDigest digest = Sha256.newDigest();
    OutputStream out = new BufferedOutputStream(new DigestOutputStream(file, digest), 1 << 16);
    try (EntryReader reader = new EntryReader(older.archive().open())) {
      for (String prefix : prefixes) {
        long start = file.sizeBytes();
        writeRecords(reader, prefix, this::entryReadableByCluster, out);
        out.flush();
        long length = file.sizeBytes() - start;
        reencrypted.put(
            prefix, to -> IOUtils.copyLarge(file.openAt(start), to, 0, length, new byte[1 << 16]));
      }
    }
    hash = digest.digest();
  }

  private byte[] entryReadableByCluster(EntryReader reader) {
    // Don't go by the term: in a copy, or after a rollback, one term has two different keys.
    return clusterKeyring.canDecrypt(reader)
        ? reader.serializedEntry()
        : clusterKeyring.reencrypt(reader, older.keyring());
  }

  void writeTo(String prefix, OutputStream out) throws IOException {
    if (!clusterKeyring.hasAllKeysOf(older.keyring())) {
      Objects.requireNonNull(reencrypted.get(prefix), "The records weren't re-encrypted")
          .writeTo(out);
      return;
    }
    try (EntryReader reader = new EntryReader(older.archive().open())) {
      writeRecords(reader, prefix, EntryReader::serializedEntry, out);
    }
  }

  private void writeRecords(
      EntryReader reader, String prefix, Function<EntryReader, byte[]> serializer, OutputStream to)
      throws IOException {
    while (reader.nextWithPrefix(prefix)) {
      if (!leftOutKeys.contains(reader.key())) {
        byte[] value = replacements.get(reader.key());
        if (value == null) {
          RewrittenArchive.writeEntry(to, serializer.apply(reader));
        } else {
          RewrittenArchive.writeEntry(to, reader.key(), value);
        }
      }
    }
  }
}
