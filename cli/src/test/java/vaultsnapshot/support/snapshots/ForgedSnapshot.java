package vaultsnapshot.support.snapshots;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.TreeMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.edit.ArchiveWriter;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Changes a snapshot's records without any key, so that only the sealed checksums are wrong. */
public final class ForgedSnapshot {
  private final NavigableMap<String, byte[]> records = new TreeMap<>();
  private final JsonObject meta;
  private final byte[] sealedSums;

  public ForgedSnapshot(Path original) throws IOException {
    try (EntryReader reader = new EntryReader(Files.newInputStream(original))) {
      meta = Json.parseObject(reader.cursor().metaJson()).orElseThrow();
      while (reader.nextWithPrefix("")) {
        records.put(reader.key(), reader.value());
      }
      reader.cursor().readSums();
      sealedSums = reader.cursor().readSealedSums();
    }
  }

  /** Returns the stored records, for the caller to change. */
  public NavigableMap<String, byte[]> records() {
    return records;
  }

  public Path writeTo(Path file) throws IOException {
    byte[] state = SyntheticSnapshot.state(records);
    meta.addProperty("Size", state.length);
    try (OutputStream out = Files.newOutputStream(file)) {
      ArchiveWriter.write(
          out,
          Instant.now(),
          meta.toString(),
          state.length,
          content -> content.write(state),
          _ -> sealedSums);
    }
    return file;
  }
}
