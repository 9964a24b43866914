package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Merge;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.pause.PresentCluster;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.LiveEngines;
import vaultsnapshot.recovery.write.api.StoredIssuers;

/** Finds what deleted CAs, static roles and libraries need beyond their own records. */
record ReturnedItems(Engines older, ThreeStates states, PresentCluster cluster, Choice choice) {

  /** Returns the deleted CAs that the CA above them has revoked. No write can change that. */
  List<Leftover> findRevokedCas() throws IOException, InterruptedException {
    LiveEngines live = new LiveEngines(cluster.session().data(""));
    Set<ItemRef> revoked =
        StoredIssuers.findRevoked(older, older.all(), this::isChosenAndDeleted, live).keySet();
    return revoked.stream().map(issuer -> new Leftover(issuer, Reason.REVOKED, List.of())).toList();
  }

  private boolean isChosenAndDeleted(Engine engine, ItemRef item) {
    boolean wasMountDeleted = states.to.engine(engine.uuid()).isEmpty();
    if (wasMountDeleted) {
      return choice.wantsWith(engine.path(), item);
    }
    return choice.wants(item) && isTouched(item.id()) && !states.to.items().containsKey(item.id());
  }

  /**
   * Returns the requests that are still missing for items that are back.
   *
   * @param endsNow if so, an item that an interrupted run has recreated no longer looks touched
   */
  Merge findFollowUps(boolean endsNow) throws IOException, InterruptedException {
    Repairs repairs =
        new Repairs(
            older,
            new LiveEngines(cluster.session().data("")),
            Optional.of(cluster.engines()),
            (engine, item) -> mayNeedFollowUp(engine, item, endsNow),
            role -> hasLostPassword(role, endsNow));
    return new Merge(List.copyOf(repairs.find(older.all())), List.of());
  }

  private boolean mayNeedFollowUp(Engine engine, ItemRef item, boolean endsNow) {
    if (endsNow) {
      return choice.wantsWith(engine.path(), item);
    }
    return isChosenAndDeleted(engine, item) || (choice.wants(item) && isTouched(item.id()));
  }

  /** The states hold only the items that the incident has touched. */
  private boolean isTouched(String id) {
    return states.from.items().containsKey(id);
  }

  /** Returns whether the second snapshot no longer has the password of a touched role. */
  private boolean hasLostPassword(StoredItem role, boolean endsNow) {
    if (endsNow && !isTouched(role.id())) {
      return false;
    }
    StoredItem damaged = states.to.items().get(role.id());
    return damaged == null || !Repairs.hasSameRotation(role, damaged);
  }
}
