package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.FutureTask;
import org.apache.commons.io.input.ProxyInputStream;
import org.apache.commons.io.output.CountingOutputStream;
import org.apache.commons.io.output.NullOutputStream;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.StorageEntryField;

/**
 * A modified copy of a snapshot's archive. It needs no disk space, because its entries are computed
 * each time it is read.
 *
 * <p>The copy would lose any file that the CLI doesn't recognize, so the constructor rejects a
 * snapshot with unknown content.
 */
public final class RewrittenArchive {
  private final UnsealedSnapshot original;
  private final UnsealedSnapshot target;
  private final EntryWriter entryWriter;

  /** The size of {@code state.bin}, which holds all storage entries, or 0 until it is computed. */
  private long stateSize;

  /**
   * Creates an archive with the time and {@code meta.json} of the original snapshot.
   *
   * @param target a snapshot of the cluster whose seal encrypts the checksums
   */
  RewrittenArchive(UnsealedSnapshot original, UnsealedSnapshot target, EntryWriter entryWriter)
      throws IOException {
    UnknownContentCheck.requireNone(UnknownContentCheck.SNAPSHOT_LABEL, original);
    this.original = original;
    this.target = target;
    this.entryWriter = entryWriter;
  }

  /**
   * Writes storage entries in the format of {@code state.bin}, sorted by the bytes of their keys.
   * Every call must write the same number of bytes.
   */
  @FunctionalInterface
  interface EntryWriter {
    void writeTo(OutputStream out) throws IOException;

    /** Like {@link #writeTo}, but with any content: archives aren't compressed, so sizes match. */
    default void writeForSize(OutputStream out) throws IOException {
      writeTo(out);
    }
  }

  public long sizeBytes() throws IOException {
    CountingOutputStream out = new CountingOutputStream(NullOutputStream.INSTANCE);
    write(out, entryWriter::writeForSize);
    return out.getByteCount();
  }

  /**
   * Opens the archive as a stream that a background thread writes. If that thread fails, a read
   * throws its exception.
   */
  public InputStream open() throws IOException {
    PipedInputStream archive = new PipedInputStream(1 << 16);
    PipedOutputStream out = new PipedOutputStream(archive);
    FutureTask<Boolean> writer =
        new FutureTask<>(() -> {
          try (out) {
            writeTo(out);
            return true;
          }
        });
    Thread.ofPlatform().daemon().name("snapshot-rewriter").start(writer);
    return new ProxyInputStream(archive) {
      // Rethrows the writer's failure. The reader would otherwise see only an early EOF.
      @Override
      protected void afterRead(int count) throws IOException {
        if (count < 0) {
          IoSupplier.awaitInStream(writer);
        }
      }
    };
  }

  /** Writes the archive. Its size is the same each time. */
  public void writeTo(OutputStream out) throws IOException {
    write(out, entryWriter::writeTo);
  }

  private void write(OutputStream out, ArchiveWriter.MemberWriter content) throws IOException {
    if (stateSize == 0) {
      CountingOutputStream stateCounter = new CountingOutputStream(NullOutputStream.INSTANCE);
      entryWriter.writeForSize(stateCounter);
      stateSize = stateCounter.getByteCount();
    }
    String metaJson;
    try (EntryReader reader = new EntryReader(original.archive().open())) {
      JsonObject json = Json.parseObject(reader.cursor().metaJson()).orElseThrow();
      json.addProperty("Size", stateSize);
      metaJson = json.toString();
    }
    // Keep the original snapshot's time, because readers compare it with the times in the records.
    ArchiveWriter.write(
        out, original.takenAt(), metaJson, stateSize, content, target.sealKeys()::encrypt);
  }

  static void writeEntry(OutputStream out, String key, byte[] value) throws IOException {
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    ProtobufMessage.writeBytesField(
        entry, StorageEntryField.KEY, key.getBytes(StandardCharsets.UTF_8));
    ProtobufMessage.writeBytesField(entry, StorageEntryField.VALUE, value);
    writeEntry(out, entry.toByteArray());
  }

  /** Writes an {@link EntryReader#serializedEntry}, preceded by its length. */
  static void writeEntry(OutputStream out, byte[] entry) throws IOException {
    ByteArrayOutputStream length = new ByteArrayOutputStream();
    ProtobufMessage.writeVarint(length, entry.length);
    length.writeTo(out);
    out.write(entry);
  }
}
