package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.recovery.contents.Content;

/**
 * A secret, key, CA, policy or setting of a snapshot. Both functions get its path in the live
 * cluster, which differs from {@code path} if it is recovered to another place.
 *
 * @param path its path in the snapshot
 * @param comparison compares it with the live cluster
 * @param write writes it to the live cluster
 * @param warnings what to know before it is written to an engine that doesn't exist yet
 */
record Item(
    String path, Comparison comparison, Receiver<String> write, Content<List<String>> warnings) {
  Item(String path, Comparison comparison, Receiver<String> write) {
    this(path, comparison, write, List::of);
  }

  @FunctionalInterface
  interface Comparison {
    Difference compare(String target) throws IOException, InterruptedException;
  }
}
