package vaultsnapshot.recovery.snapshot.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;

final class KvMetadataTest {
  private static final Instant TAKEN_AT = Instant.parse("2026-12-23T05:00:00Z");

  /** A version can have a deletion time in the future. Archives round their time down. */
  @Test
  void secretIsDeletedIfThatWasBeforeTheSnapshot() {
    assertThat(deletedAfter(Duration.ofMillis(-300)).isDeletedOrGone(TAKEN_AT)).isTrue();
    assertThat(deletedAfter(Duration.ofMillis(700)).isDeletedOrGone(TAKEN_AT)).isTrue();
    assertThat(deletedAfter(Duration.ofHours(3)).isDeletedOrGone(TAKEN_AT)).isFalse();
  }

  private static KvMetadata deletedAfter(Duration difference) {
    Instant deleted = TAKEN_AT.plus(difference);
    ByteArrayOutputStream time = new ByteArrayOutputStream();
    writeNumber(time, 1, deleted.getEpochSecond());
    writeNumber(time, 2, deleted.getNano());
    ByteArrayOutputStream version = new ByteArrayOutputStream();
    ProtobufMessage.writeBytesField(version, 2, time.toByteArray());
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    writeNumber(entry, 1, 1);
    ProtobufMessage.writeBytesField(entry, 2, version.toByteArray());
    ByteArrayOutputStream metadata = new ByteArrayOutputStream();
    ProtobufMessage.writeBytesField(metadata, 2, entry.toByteArray());
    writeNumber(metadata, 3, 1);
    return new KvMetadata(metadata.toByteArray());
  }

  private static void writeNumber(ByteArrayOutputStream out, int field, long number) {
    ProtobufMessage.writeVarint(out, field << 3);
    ProtobufMessage.writeVarint(out, number);
  }
}
