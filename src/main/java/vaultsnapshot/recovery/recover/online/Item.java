package vaultsnapshot.recovery.recover.online;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.recovery.snapshot.Content;

/**
 * A secret, key, CA, policy or setting of a snapshot. Both functions get its path in the live
 * cluster, which differs from {@code path} if it is recovered to another place.
 *
 * <p>Each stored field of an item is written, or computed by the server, or named in {@link
 * Difference#lost}.
 *
 * @param path its path in the snapshot
 * @param comparison compares it with the live cluster
 * @param write writes it to the live cluster
 * @param whenMissing its difference to an engine that doesn't exist yet
 */
public record Item(
    String path, Comparison comparison, Receiver<String> write, Content<Difference> whenMissing) {
  public Item(String path, Comparison comparison, Receiver<String> write) {
    this(path, comparison, write, () -> Difference.MISSING);
  }

  /** Returns the item with fields that the snapshot alone shows to be lost. */
  public Item losing(Content<List<String>> fields) {
    return new Item(
        path,
        target -> comparison.compare(target).losing(fields.read()),
        write,
        () -> whenMissing.read().losing(fields.read()));
  }

  @FunctionalInterface
  public interface Comparison {
    Difference compare(String target) throws IOException, InterruptedException;
  }
}
