package vaultsnapshot.recovery.restrictions;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/** The restrictions that the cluster will have once a plan is applied. */
final class ClusterAfterRun {
  private final CurrentRestrictions current;
  private final PlannedWrites writes;
  private final Map<String, WantedWrite.EntityOrGroup> writesById = new HashMap<>();
  private final Map<String, Identity> writtenByAliasKey = new HashMap<>();

  /**
   * The entity or group that takes the place of one in the snapshot. If the API creates it, {@code
   * identity} still has the original ID, as a placeholder.
   *
   * @param existsNow whether it exists before the run too
   */
  record Counterpart(Identity identity, boolean hasOriginalId, boolean existsNow) {}

  ClusterAfterRun(CurrentRestrictions current, PlannedWrites writes) {
    this.current = current;
    this.writes = writes;
    for (WantedWrite.EntityOrGroup write : writes.identities()) {
      writesById.put(write.item().id(), write);
      write
          .wanted()
          .ifPresent(
              wanted -> wanted.aliasKeys().forEach(key -> writtenByAliasKey.put(key, wanted)));
    }
  }

  boolean hasPolicy(String namespace, PolicyName policy) throws IOException, InterruptedException {
    return writes.paths().contains(policy.pathIn(namespace))
        || current.findPolicy(namespace, policy).isPresent();
  }

  boolean hasMethod(Enforcement enforcement, String id) throws IOException, InterruptedException {
    return writes.paths().contains(enforcement.pathOfMethod(id))
        || current.hasMfaMethod(enforcement.namespace(), id);
  }

  Optional<Enforcement> find(Enforcement original) throws IOException, InterruptedException {
    if (writes.paths().contains(original.path())) {
      return Optional.of(original);
    }
    return current
        .findEnforcement(original.path())
        .map(fields -> new Enforcement(original.path(), original.namespace(), fields));
  }

  /** Sends no request. */
  boolean isCreatedByRun(Identity original) {
    WantedWrite.EntityOrGroup write = writesById.get(original.id());
    return write != null && write.current().isEmpty();
  }

  boolean getsNewId(WantedWrite.EntityOrGroup write) {
    return write.current().isEmpty() && !writes.keepsId().test(write.item().id());
  }

  Optional<Counterpart> find(String namespace, Identity original)
      throws IOException, InterruptedException {
    Optional<Identity> found =
        writesById.containsKey(original.id())
            ? Optional.of(original)
            : current.findIdentity(namespace, original);
    return found.flatMap(this::afterWrite).map(identity -> counterpart(original, identity));
  }

  /** An entity that a login has created doesn't take the place of the alias's original owner. */
  Optional<Counterpart> findAliasOwner(String namespace, String aliasKey, Identity original)
      throws IOException {
    Optional<Identity> owner =
        writtenByAliasKey.containsKey(aliasKey)
            ? Optional.of(writtenByAliasKey.get(aliasKey))
            : current.identitiesIn(namespace).findByAlias(aliasKey).flatMap(this::afterWrite);
    return owner
        .filter(entity -> entity.aliasKeys().contains(aliasKey))
        .filter(entity ->
            entity.id().equals(original.id())
                || entity.name().equals(original.name())
                || entity.isDisabled()
                || !entity.isAutoCreatedByLogin())
        .map(entity -> counterpart(original, entity));
  }

  private Optional<Identity> afterWrite(Identity identity) {
    WantedWrite.EntityOrGroup write = writesById.get(identity.id());
    return write == null ? Optional.of(identity) : write.wanted();
  }

  private Counterpart counterpart(Identity original, Identity identity) {
    boolean existsNow = !isCreatedByRun(identity);
    boolean hasOriginalId =
        identity.id().equals(original.id()) && (existsNow || writes.keepsId().test(identity.id()));
    return new Counterpart(identity, hasOriginalId, existsNow);
  }
}
