package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.recover.online.ApiItems;
import vaultsnapshot.recovery.recover.online.EngineSettings;
import vaultsnapshot.recovery.recover.online.Item;
import vaultsnapshot.recovery.recover.online.LiveEngine;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.online.MovedMount;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.snapshot.MissingFromSnapshotException;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;

/**
 * Plans the items of one engine that come back through the API.
 *
 * @param request with the paths in the engine's namespace
 * @param prefix what the user has typed before these paths
 */
record ApiPlanner(
    RecoveryRequest request, Namespace snapshot, Mount engine, String prefix, PlanBuilder plan) {
  /**
   * Returns false if the API can't write this engine's data.
   *
   * @throws MissingFromSnapshotException if the path is none of the items that it can write
   */
  boolean add(Selection typed) throws IOException, InterruptedException {
    DataApi api = request.api();
    boolean isEngine = typed.asFolder().path().equals(engine.path());
    Optional<MovedMount> moved =
        request.overwrite() && engine.hasUserData() && typed.path().equals(typed.target())
            ? MovedMount.find(api, engine)
            : Optional.empty();
    if (moved.isPresent() && isEngine) {
      add(typed.asFolder(), List.of(), moved.get());
      return true;
    }
    ApiItems.Reader reader = ApiItems.readerFor(request, snapshot, engine);
    if (reader == null) {
      return false;
    }
    Selection named =
        isEngine
            ? typed.asFolder()
            : moved
                .map(now ->
                    new Selection(
                        typed.path(), now.from() + typed.path().substring(engine.path().length())))
                .orElse(typed);
    LiveEngine live = liveEngine(named);
    Selection selection =
        live.path().equals(named.target() + "/")
            ? Selection.of(named.path(), Optional.of(live.path()))
            : named;
    String name = selection.path().substring(engine.path().length());
    if (engine.type().equals("pki")
        && name.matches("(?s)(issuer|key)/.*")
        && !selection.target().equals(live.path() + name)) {
      throw new ExplainedException(
          "A CA or its key keeps its name. With --to, change only the engine.");
    }
    ApiItems items = reader.read(selection, live);
    live.requireType(engine.kind(), selection.path());
    if (!live.exists()) {
      plan.addEngine(new MissingEngine(api, engine, live.path(), prefix + live.path()));
    } else if (engine.hasUserData()) {
      plan.useEngine(new PlannedEngine(api, live, prefix + live.path()));
    }
    boolean isReplaced =
        live.path().equals(engine.path()) && !live.uuid().equals(Optional.of(engine.uuid()));
    if ((isReplaced || !live.exists()) && !items.lostWithEngine().isEmpty()) {
      plan.addLoss(prefix + live.path(), items.lostWithEngine());
    }
    boolean hasOthers =
        selection.isFolder() && live.exists() && !isReplaced && items.records().isPresent();
    EngineSettings settings = new EngineSettings(api, engine, items.settings());
    List<Item> first =
        (isEngine && engine.hasUserData() && selection.target().equals(live.path()))
                || !live.exists()
            ? List.of(settings.item())
            : isEngine ? List.of() : settings.itemsIn(selection);
    try {
      add(selection, first, items);
      if (hasOthers) {
        UncomparedItems.find(snapshot, engine, selection, items.records().orElseThrow())
            .forEach(path -> plan.addUncompared(prefix + path));
      }
    } catch (MissingFromSnapshotException missing) {
      Optional<Item> setting = settings.item(selection.path());
      if (setting.isPresent()) {
        add(
            selection,
            live.exists() ? List.of() : first,
            receiver -> receiver.accept(setting.get()));
      } else if (isEngine || selection.equals(selection.stripped())) {
        throw missing;
      } else {
        try {
          add(selection.stripped());
        } catch (ExplainedException noSingleItem) {
          throw missing;
        }
      }
    }
    return true;
  }

  private void add(Selection selection, List<Item> settings, ApiItems items)
      throws IOException, InterruptedException {
    ItemsInNamespace typed = new ItemsInNamespace(prefix, items);
    plan.add(
        selection.withPrefix(prefix), settings.stream().map(typed::withPrefix).toList(), typed);
  }

  /** Returns the engine that gets the data. It may have to be enabled again. */
  private LiveEngine liveEngine(Selection selection) throws IOException, InterruptedException {
    if (!engine.hasUserData()) {
      return LiveEngine.builtIn(engine);
    }
    Optional<LiveEngine> live = LiveEngine.find(request.api(), selection.target());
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
