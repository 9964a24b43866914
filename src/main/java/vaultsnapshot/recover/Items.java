package vaultsnapshot.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.tasks.Receiver;

/**
 * All items of one kind in an engine of a snapshot, such as its secrets. There can be too many to
 * keep them in memory. {@code RecoveryRequest.itemReader} lists the kinds.
 */
interface Items {

  /** Reads them from the snapshot. */
  void read(Receiver<Item> receiver) throws IOException, InterruptedException;

  /** Returns whether an item can need earlier ones, so that they are written one at a time. */
  default boolean areOrdered() {
    return false;
  }

  /** Returns the engine's own settings, by the API's paths below the engine. */
  default Map<String, JsonObject> settings() {
    return Map.of();
  }

  /** Names what can't be recovered if the engine itself is gone, or returns an empty text. */
  default String lostWithEngine() {
    return "";
  }

  /** Returns the paths that {@link #read} skipped, because the snapshot marks them as deleted. */
  default Set<String> deleted() {
    return Set.of();
  }
}
