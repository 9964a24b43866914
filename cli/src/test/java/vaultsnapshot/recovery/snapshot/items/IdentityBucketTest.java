package vaultsnapshot.recovery.snapshot.items;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.items.IdentityBucket.Kind;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.support.Seed;

final class IdentityBucketTest {
  private final Random random = Seed.random();

  /** ExactIdsIT lets the servers judge the format. Here, a map judges any order of edits. */
  @Test
  void bucketHasWhatWasPutIntoItLast() throws IOException {
    Map<String, byte[]> expected = new HashMap<>();
    byte[] stored = {};
    for (int edit = 0; edit < 500; edit++) {
      String id = "id-" + random.nextInt(12);
      IdentityBucket bucket = IdentityBucket.read("key", stored);
      if (random.nextInt(3) == 0) {
        bucket.putOrRemove(Kind.GROUPS, id, Optional.empty());
        expected.remove(id);
      } else {
        ProtobufMessage group = randomGroup(id);
        bucket.putOrRemove(Kind.GROUPS, id, Optional.of(group));
        expected.put(id, group.toBytes());
      }
      stored = bucket.toBytes(Kind.GROUPS.relativeKeyFor(id));

      Map<String, byte[]> found = new HashMap<>();
      for (ProtobufMessage item : ProtobufMessage.parse(stored).messages(2)) {
        found.put(item.text(1), item.message(2).bytes(2));
      }
      assertThat(found).containsExactlyInAnyOrderEntriesOf(expected);
      assertThat(IdentityBucket.read("key", stored).identities())
          .map(Identity::id)
          .containsExactlyInAnyOrderElementsOf(expected.keySet());
    }
  }

  @Test
  void damagedBucketIsReadOrExplained() throws IOException {
    IdentityBucket bucket = IdentityBucket.read("key", new byte[0]);
    bucket.putOrRemove(Kind.GROUPS, "id", Optional.of(randomGroup("id")));
    int refused = 0;
    for (int trial = 0; trial < 2000; trial++) {
      byte[] bytes = bucket.toBytes("name");
      bytes[random.nextInt(Math.min(bytes.length, 80))] = (byte) random.nextInt();
      try {
        IdentityBucket.read("key", Arrays.copyOf(bytes, bytes.length - random.nextInt(2)));
      } catch (ExplainedException explained) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  /** Lengths of more than 127 bytes take a second byte. A later server can add field 99. */
  private ProtobufMessage randomGroup(String id) {
    return ProtobufMessage.empty()
        .withTexts(1, List.of(id))
        .withTexts(2, List.of("ü".repeat(1 + random.nextInt(200))))
        .withTexts(99, Collections.nCopies(random.nextInt(3), "unknown"));
  }
}
