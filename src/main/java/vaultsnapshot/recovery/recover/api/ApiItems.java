package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.write.api.ApiItem;

/** The items of one engine in a snapshot. There can be too many to keep them in memory. */
public interface ApiItems {
  /**
   * Reads the items that {@link ApiItemSource#wants}. An implementation must call that method for
   * each item that it finds.
   */
  void read(Receiver<ApiItem> receiver) throws IOException, InterruptedException;

  /** Returns whether an item can need earlier ones, so that they are written one at a time. */
  default boolean areOrdered() {
    return false;
  }

  /** Returns whether writing an item can make concurrent requests fail. */
  default boolean disturbsOthers(ApiItem item) {
    return false;
  }

  /** Returns the engine's own settings. They are written first, because they limit new items. */
  default List<ApiItem> settings() throws IOException, InterruptedException {
    return List.of();
  }

  /**
   * Fails if the engine's current settings would make the writes destroy more than the plan shows.
   */
  default void requirePlannedSettings() throws IOException, InterruptedException {}

  /** Says what can't be recovered if the engine itself is gone. */
  default Optional<Notice> lostWithEngine() {
    return Optional.empty();
  }

  /** Returns the names that {@link #read} skipped, because the snapshot marks them as deleted. */
  default Set<String> deleted() {
    return Set.of();
  }

  /**
   * Explains why {@link #read} found nothing at these names, for those that have a more specific
   * reason.
   *
   * @throws ExplainedException if the user has probably meant another path
   */
  default Map<String, Note> explainAbsence(List<String> names) throws IOException {
    return Map.of();
  }
}
