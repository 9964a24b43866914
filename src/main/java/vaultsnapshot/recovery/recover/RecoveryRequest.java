package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.contents.KvMount;
import vaultsnapshot.recovery.contents.MissingFromSnapshotException;
import vaultsnapshot.recovery.contents.Mount;
import vaultsnapshot.recovery.contents.Namespace;

/**
 * What a user wants to recover.
 *
 * @param excluded what to leave out
 * @param version a version of a single secret, instead of the newest
 * @param overwrite whether to replace values that Vault would lose
 * @param whole whether engines come back as a whole also if the API could write their data
 */
public record RecoveryRequest(
    DataApi api,
    List<Selection> selections,
    List<Selection> excluded,
    Optional<Long> version,
    boolean overwrite,
    boolean whole) {
  /** Returns the request for other paths. */
  public RecoveryRequest with(List<Selection> others) {
    return new RecoveryRequest(api, others, excluded, version, overwrite, whole);
  }

  /** Fails if the token is no longer valid. Call this before the user enters unseal keys. */
  public void checkToken() throws IOException, InterruptedException {
    LiveEngine.find(api, selections.getFirst().target());
  }

  /**
   * Returns how to bring back a secret's value at {@code time} without a snapshot, if Vault still
   * has it.
   */
  public Optional<String> adviceFor(Instant time) throws IOException, InterruptedException {
    Selection selection = selections.getFirst();
    String path = selection.path();
    if (whole
        || selections.size() > 1
        || selection.isFolder()
        || !path.equals(selection.target())) {
      return Optional.empty();
    }
    Optional<LiveEngine> engine = LiveEngine.find(api, path);
    return engine.isPresent()
            && engine.get().isVersioned()
            && path.length() > engine.get().path().length()
        ? new LiveSecret(api, path, engine.get(), engine.get().readConfig(api))
            .adviceFor(time, version)
        : Optional.empty();
  }

  /** Fails if Vault doesn't answer at all, so that thousands of requests needn't time out. */
  void stopInOutage(ExplainedException failure) throws IOException, InterruptedException {
    if (failure.canRetry()) {
      api.read("auth/token/lookup-self");
    }
  }

  /**
   * Compares the snapshot with the live cluster, and changes nothing.
   *
   * @param compared receives the number of compared items
   */
  public RecoveryPlan plan(Namespace snapshot, IntConsumer compared)
      throws IOException, InterruptedException {
    RecoveryPlanner planner = new RecoveryPlanner(this, compared);
    for (Selection selection : selections) {
      try {
        compare(planner, snapshot, selection);
      } catch (MissingFromSnapshotException missing) {
        planner.addAbsent(selection, missing.getMessage());
      }
    }
    return planner.plan();
  }

  private void compare(RecoveryPlanner planner, Namespace snapshot, Selection typed)
      throws IOException, InterruptedException {
    Mount engine =
        snapshot
            .engineOf(typed.asFolder().path())
            .orElseThrow(() ->
                new MissingFromSnapshotException(
                    "%s isn't in this snapshot. Its engines and login methods are: %s"
                        .formatted(typed.path(), String.join(", ", snapshot.enginePaths()))));
    Items.Reader reader = Items.readerFor(this, snapshot, engine);
    if (whole || reader == null) {
      requireWholeMount(snapshot, engine, typed);
      planner.addWholeMount(engine);
      return;
    }
    boolean isEngine = typed.asFolder().path().equals(engine.path());
    Selection named = isEngine ? typed.asFolder() : typed;
    LiveEngine live = liveEngine(engine, named);
    Selection selection =
        live.path().equals(named.target() + "/")
            ? Selection.of(named.path(), Optional.of(live.path()))
            : named;
    Items items = reader.read(selection, live);
    live.requireType(KvMount.engine(engine.description()), selection.path());
    if (!live.exists()) {
      planner.addEngine(new MissingEngine(api, engine, live.path()));
    }
    boolean isReplaced =
        live.path().equals(engine.path()) && !live.uuid().equals(Optional.of(engine.uuid()));
    if ((isReplaced || !live.exists()) && !items.lostWithEngine().isEmpty()) {
      planner.addLoss(live.path(), items.lostWithEngine());
    }
    List<Item> settings =
        isEngine || !live.exists()
            ? List.of(new EngineSettings(api, engine, items.settings()).item())
            : List.of();
    try {
      planner.add(selection, settings, items);
    } catch (MissingFromSnapshotException missing) {
      if (isEngine || selection.equals(selection.stripped())) {
        throw missing;
      }
      try {
        compare(planner, snapshot, selection.stripped());
      } catch (ExplainedException noSingleItem) {
        throw missing;
      }
    }
  }

  private void requireWholeMount(Namespace snapshot, Mount mount, Selection typed)
      throws IOException, InterruptedException {
    String path = mount.path();
    String subject =
        Printable.line(
            "%s is a %s of the type %s"
                .formatted(
                    path, mount.isLogin() ? "login method" : "secrets engine", mount.type()));
    if (!mount.hasUserData() || path.equals("auth/token/")) {
      throw new ExplainedException(
          subject
              + ", which only 'restore' can replace. To look at its data, run 'vault-snapshot open'.");
    }
    if (!typed.asFolder().equals(new Selection(path, path))
        || version.isPresent()
        || excluded.stream().anyMatch(part -> part.asFolder().path().startsWith(path))) {
      throw new ExplainedException(
          "%s. You can only recover it as a whole. To read single items, run 'vault-snapshot open'. If it was disabled, bring it back to its old path: vault-snapshot recover --whole %s"
              .formatted(subject, Printable.shellWord(path)));
    }
    // Backups go on after the mistake, so an older snapshot has the data.
    if (mount.isHalfRemoved()
        || (LiveEngine.find(api, path).isPresent() && snapshot.isEmpty(mount))) {
      throw new MissingFromSnapshotException(
          "%s is %s in this snapshot."
              .formatted(
                  Printable.line(path), mount.isHalfRemoved() ? "already half removed" : "empty"));
    }
  }

  /** Returns the engine that gets the data. It may have to be enabled again. */
  private LiveEngine liveEngine(Mount engine, Selection selection)
      throws IOException, InterruptedException {
    if (!engine.hasUserData()) {
      return LiveEngine.builtIn(engine);
    }
    Optional<LiveEngine> live = LiveEngine.find(api, selection.target());
    if (live.isPresent()) {
      return live.get();
    }
    if (selection.target().equals(selection.path())) {
      return LiveEngine.missing(engine, engine.path());
    }
    if (selection.path().equals(engine.path())) {
      return LiveEngine.missing(engine, selection.target());
    }
    throw new ExplainedException(
        "Vault has no secrets engine for %s. Enable one, or choose another path with --to."
            .formatted(selection.target()));
  }
}
