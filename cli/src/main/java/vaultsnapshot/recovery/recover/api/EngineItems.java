package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.apply.StageProgress;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.tasks.IoConsumer;
import vaultsnapshot.recovery.write.api.ApiItem;

/** The items of one engine in a snapshot. There can be too many to keep them in memory. */
public interface EngineItems {
  /**
   * Passes the selected items to the receiver. Call {@link MountContext#trySelectToRead} for every
   * item found, even an unselected one, to record which paths exist in the snapshot.
   */
  void forEachItem(IoConsumer<ApiItem> receiver) throws IOException, InterruptedException;

  /** Returns true to handle the item alone and in its turn, as it and others depend on that. */
  default boolean mustBeWrittenInOrder(ApiItem item) {
    return false;
  }

  /** Returns true to handle the item last and alone, as its write can make other requests fail. */
  default boolean mayBreakConcurrentRequests(ApiItem item) {
    return false;
  }

  /** The engine's settings are written first, because ones like max_versions affect the items. */
  default List<ApiItem> settings() throws IOException, InterruptedException {
    return List.of();
  }

  /** Returns what must be fixed before any write. Call it after the items have been planned. */
  default List<Skip> findBlockers(Predicate<FullPath> willWrite)
      throws IOException, InterruptedException {
    return List.of();
  }

  /** Fails if the engine's current settings would make the writes destroy more than planned. */
  default void requireSafeSettings() throws IOException, InterruptedException {}

  /** Is called before the writes, for an engine with an item that takes many requests. */
  default void setProgress(StageProgress progress) {}

  /** Says what the API can't recover if the original engine is gone, such as older KV versions. */
  default Optional<PlanNotice> noticeIfEngineIsGone() {
    return Optional.empty();
  }

  /** Returns notices about changes to the engine that can break clients even if all items match. */
  default List<Note> mountChangeNotices() {
    return List.of();
  }

  /** Returns the names that {@link #forEachItem} skipped, as they are deleted in the snapshot. */
  default Set<String> deletedNames() {
    return Set.of();
  }

  /**
   * Returns specific reasons why {@link #forEachItem} found nothing at some names. A name without
   * an entry in the result gets a generic reason.
   *
   * @throws ExplainedException if the user has probably meant another path
   */
  default Map<String, Note> explainAbsence(List<String> names) throws IOException {
    return Map.of();
  }
}
