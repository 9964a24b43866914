package vaultsnapshot.recovery.apply;

/** Shows how far a write has come that takes many requests for one item. */
@FunctionalInterface
public interface StageProgress {
  StageProgress NONE = (_, _, _) -> {};

  void show(String stage, int doneCount, int totalCount);
}
