package vaultsnapshot.recovery.trust;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.Provenance;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealServices;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/**
 * The only way for a command to decrypt a snapshot. It runs the checks, and reacts to their results
 * as {@link Reaction} says. The {@code open} methods differ only in whose keys they use.
 *
 * <p>Opening checks the Raft index, the nodes, the seal key and the checksums, and that there is a
 * cluster ID. That is all that a command needs to read or verify a snapshot. The other checks need
 * something that only the command has, so it must make these calls:
 *
 * <ol>
 *   <li>{@link #recall}, before it plans again from a saved plan.
 *   <li>{@link #checkTime}, before it uses a snapshot that it may not open, or whose check it has
 *       {@linkplain SnapshotChecks#postponeTime postponed}.
 *   <li>{@link #checkSealKey}, before it restores a snapshot that it may not open.
 *   <li>{@link #searchFrom}, before it searches another tool's history. It then opens each older
 *       snapshot through {@link SameCluster#open}.
 *   <li>{@link #compareId}, before it plans to write items.
 *   <li>{@link #compareKeys}, as soon as it has the running cluster's keys. {@link #openWithKeysOf}
 *       makes this and the next call unnecessary.
 *   <li>{@link #checkPlan}, before it shows a plan. A restore calls {@link #settleTwoKeys} instead,
 *       if it hasn't compared the keys.
 *   <li>{@link #withWarnings}, for each {@link Plan} that it shows or saves.
 * </ol>
 *
 * <p>Closing the gate erases the keys that the user has entered. The caller closes each snapshot.
 */
public final class SnapshotGate implements AutoCloseable {
  private final Reactions reactions;
  private final SnapshotUnsealer unsealer;

  /** The seal keys that were accepted, so that a command compares and asks only once for each. */
  private final Map<Seal, Finding> acceptedSeals;

  /**
   * The snapshot with two seal keys whose checksums a key of the running cluster may still open.
   */
  private Optional<SnapshotChecks> undecided = Optional.empty();

  private List<Note> recalled = List.of();

  public SnapshotGate(Use use, CheckDialog dialog, SnapshotUnsealer unsealer) {
    this(new Reactions(use, dialog), unsealer, new LinkedHashMap<>());
  }

  private SnapshotGate(
      Reactions reactions, SnapshotUnsealer unsealer, Map<Seal, Finding> acceptedSeals) {
    this.reactions = reactions;
    this.unsealer = unsealer;
    this.acceptedSeals = acceptedSeals;
  }

  /** Returns a gate for the same command that gets its keys elsewhere. The caller closes it. */
  public SnapshotGate using(SnapshotUnsealer other) {
    return new SnapshotGate(reactions, other, acceptedSeals);
  }

  public CheckedSnapshot open(UntrustedSnapshot file) throws IOException, InterruptedException {
    return open(file, KeyRequest.Owner.OBVIOUS);
  }

  /** Opens a snapshot with its own seal, or with a spare key if its KMS key is unavailable. */
  public CheckedSnapshot open(UntrustedSnapshot file, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    return openWithOwnKeys(file, () -> unsealer.unseal(file.read(), owner));
  }

  /** Opens a snapshot with its own seal, and never with a spare key. */
  public CheckedSnapshot openWithSeal(UntrustedSnapshot file, KeyRequest.Owner owner)
      throws IOException, InterruptedException {
    return openWithOwnKeys(file, () -> unsealer.unsealWithSeal(file.read(), owner));
  }

  /** Opens a snapshot with a spare key even if KMS works, to rehearse the loss of the KMS key. */
  public CheckedSnapshot openWithSpareKey(UntrustedSnapshot file)
      throws IOException, InterruptedException {
    return openWithOwnKeys(file, () -> unsealer.unsealWithSpareKey(file.read()));
  }

  /** Opens a snapshot with a newer one's keyring if possible, and otherwise with its own seal. */
  public CheckedSnapshot openOlder(UntrustedSnapshot file, OpenSnapshot newer)
      throws IOException, InterruptedException {
    return checked(
        file,
        () -> {
          OpenSnapshot opened = unsealer.unsealOlder(file.read(), newer);
          // A shared encryption key says more than the witnesses could.
          if (!opened.keyring().sharesKeyWith(newer.keyring())) {
            checkSealKey(file.checks(), file.read().seal());
          }
          return opened;
        });
  }

  /**
   * Opens a snapshot with the running cluster's keyring, which proves that it is the cluster's.
   *
   * @throws vaultsnapshot.recovery.snapshot.OtherClusterException if that keyring doesn't fit
   */
  public CheckedSnapshot openWithKeysOf(OpenSnapshot cluster, UntrustedSnapshot file)
      throws IOException, InterruptedException {
    CheckedSnapshot opened = checked(file, () -> unsealer.unsealWith(file.read(), cluster));
    file.checks().put(Check.CLUSTER_KEYS, new Finding(Result.OWN_KEYS));
    return opened;
  }

  /**
   * Opens a snapshot with a newer one's keyring, without any prompt or warning. Its data may shape
   * advice, but is never written: a suggested command opens the snapshot again.
   */
  public CheckedSnapshot openForAdvice(UntrustedSnapshot file, OpenSnapshot newer)
      throws IOException {
    return new CheckedSnapshot(file.read().unsealWith(newer), file.checks());
  }

  /** Opens a snapshot that was just taken of the running cluster, and therefore needs no check. */
  public OpenSnapshot openFresh(SealedSnapshot fresh) throws IOException, InterruptedException {
    reactions.dialog().keyIsConfirmed(fresh.seal());
    return unsealer.unsealWithSeal(fresh, KeyRequest.Owner.RUNNING_CLUSTER);
  }

  /** Does what {@link #openFresh} does, but can use a spare key, which is enough for reading. */
  public OpenSnapshot openFreshToRead(SealedSnapshot fresh)
      throws IOException, InterruptedException {
    return unsealer.unseal(fresh, KeyRequest.Owner.RUNNING_CLUSTER);
  }

  private CheckedSnapshot openWithOwnKeys(UntrustedSnapshot file, Task<OpenSnapshot> unseal)
      throws IOException, InterruptedException {
    return checked(
        file,
        () -> {
          checkSealKey(file.checks(), file.read().seal());
          return unseal.run();
        });
  }

  private CheckedSnapshot checked(UntrustedSnapshot file, Task<OpenSnapshot> unseal)
      throws IOException, InterruptedException {
    settleTwoKeys();
    SnapshotChecks checks = file.checks();
    if (!checks.has(Check.RAFT_INDEX)) {
      checkTime(checks);
    }
    OpenSnapshot opened = unseal.run();
    try {
      for (Check check : Check.values()) {
        Finding finding = afterDecrypting(check, file.read(), opened);
        if (finding.result() == Result.TWO_SEAL_KEYS && reactions.use().mayCompareKeys()) {
          checks.put(check, finding);
          undecided = Optional.of(checks);
        } else if (finding.result() != Result.NOT_RUN) {
          reactions.apply(checks, check, finding);
        }
      }
      return new CheckedSnapshot(opened, checks);
    } catch (IOException | InterruptedException | RuntimeException refused) {
      opened.close();
      throw refused;
    }
  }

  /** Runs a check that needs only the snapshot, for every command that opens one. */
  private static Finding afterDecrypting(Check check, SealedSnapshot sealed, OpenSnapshot opened)
      throws IOException {
    return switch (check) {
      case CHECKSUMS -> ofChecksums(sealed, opened);
      case CLUSTER_ID -> ClusterCheck.ofMissingId(opened);
      // These run before anyone enters a key, in checkTime and checkSealKey.
      case RAFT_INDEX, NODES, SEAL_KEY -> Finding.NOT_RUN;
      // These wait for the command's call.
      case CLUSTER_KEYS, SEARCH -> Finding.NOT_RUN;
    };
  }

  private static Finding ofChecksums(SealedSnapshot sealed, OpenSnapshot opened)
      throws IOException {
    Finding twoKeys = new Finding(Result.TWO_SEAL_KEYS, SnapshotWarning.TWO_SEAL_KEYS.note());
    return switch (opened.authenticity()) {
      case AUTHENTIC -> new Finding(Result.AUTHENTIC);
      case SECOND_KEY -> twoKeys;
      case SPARE_KEY -> new Finding(Result.SPARE_KEY_USED, SnapshotWarning.SPARE_KEY_USED.note());
      case UNCHECKED ->
          sealed.namesTwoStaticKeys()
              ? twoKeys
              : new Finding(
                  Result.SEAL_KEY_UNAVAILABLE,
                  SnapshotWarning.SEAL_KEY_UNAVAILABLE.note(
                      sealed.seal().type(), sealed.seal().keyId()));
    };
  }

  /**
   * Checks the Raft index and the nodes now, for a command that may use a snapshot without
   * decrypting it.
   */
  public void checkTime(SnapshotChecks checks) throws IOException, InterruptedException {
    Finding index = Finding.NOT_RUN;
    Finding nodes = Finding.NOT_RUN;
    try {
      index = checks.neighbors().compareRaftIndex(checks.raftIndex());
      nodes = checks.neighbors().compareNodes();
    } catch (IOException unlisted) {
      // Reading a snapshot by name requires only s3:GetObject on it.
    }
    reactions.apply(checks, Check.RAFT_INDEX, index);
    reactions.apply(checks, Check.NODES, nodes);
  }

  /** Accepts the running cluster's own seal key, whatever key earlier snapshots had. */
  public void acceptSealKey(Seal ofCluster) {
    acceptedSeals.put(ofCluster, new Finding(Result.SAME_SEAL_KEY));
  }

  /** Checks the seal key now, for a command that may use a snapshot without decrypting it. */
  public void checkSealKey(SnapshotChecks checks, Seal seal)
      throws IOException, InterruptedException {
    if (checks.neighbors().place() == Neighbors.Place.SINGLE_FILE) {
      return;
    }
    for (Map.Entry<Seal, Finding> accepted : acceptedSeals.entrySet()) {
      if (haveSameKey(accepted.getKey(), seal)) {
        checks.put(Check.SEAL_KEY, accepted.getValue());
        return;
      }
    }
    Finding finding = new SealKeyCheck(seal, checks.neighbors(), services()).run();
    reactions.apply(checks, Check.SEAL_KEY, finding);
    acceptedSeals.put(seal, finding);
    if (finding.result() == Result.SAME_SEAL_KEY) {
      reactions.dialog().keyIsConfirmed(seal);
    }
  }

  private boolean haveSameKey(Seal one, Seal other) {
    return one.equals(other)
        || (one.hasKeyOf(other)
            && services().transitKeyOf(one).equals(services().transitKeyOf(other)));
  }

  /** Compares a snapshot's cluster ID with the running cluster's, which is empty if unknown. */
  public void compareId(CheckedSnapshot snapshot, String clusterId)
      throws IOException, InterruptedException {
    Finding finding = ClusterCheck.ofId(snapshot.data(), clusterId);
    if (finding.result() != Result.NOT_RUN) {
      reactions.apply(snapshot.checks(), Check.CLUSTER_ID, finding);
    }
  }

  /** Compares a snapshot's keys with those in a fresh snapshot of the running cluster. */
  public Provenance compareKeys(CheckedSnapshot snapshot, OpenSnapshot cluster)
      throws IOException, InterruptedException {
    Provenance provenance = Provenance.of(snapshot.data(), cluster);
    if (provenance.isAuthentic()) {
      snapshot.checks().put(Check.CHECKSUMS, new Finding(Result.AUTHENTIC));
    }
    settleTwoKeys();
    reactions.apply(snapshot.checks(), Check.CLUSTER_KEYS, ClusterCheck.ofKeys(provenance));
    return provenance;
  }

  /** Reacts to a snapshot with two seal keys, once the cluster's were tried or won't be. */
  public void settleTwoKeys() throws IOException, InterruptedException {
    Optional<SnapshotChecks> checks = undecided;
    undecided = Optional.empty();
    if (checks.isPresent()) {
      reactions.apply(checks.get(), Check.CHECKSUMS, checks.get().get(Check.CHECKSUMS));
    }
  }

  /** Completes a snapshot's checks before its plan is shown. */
  public void checkPlan(CheckedSnapshot snapshot, Plan plan)
      throws IOException, InterruptedException {
    settleTwoKeys();
    if (plan.changes().stream().anyMatch(change -> change.access().isPresent())
        && ClusterCheck.isUntied(snapshot)) {
      reactions.apply(
          snapshot.checks(),
          Check.CLUSTER_KEYS,
          new Finding(Result.NOT_TIED, SnapshotWarning.MAY_BE_OTHER_CLUSTER.note()));
    }
  }

  /** Keeps the warnings of a saved plan that this run can't find again without the same history. */
  public void recall(Plan saved) {
    recalled = saved.notices().stream().filter(SnapshotWarning::needsNeighbors).toList();
  }

  /** Returns a plan with the warnings about its snapshots. */
  public Plan withWarnings(Plan plan, List<SnapshotChecks> snapshots) {
    Stream<Note> found = snapshots.stream().flatMap(checks -> warningsAbout(checks).stream());
    return plan.withNotices(
        Stream.concat(found, recalled.stream())
            .distinct()
            .filter(warning -> !plan.notices().contains(warning))
            .toList());
  }

  /** Begins a search that stays with this snapshot's cluster. The caller closes the result. */
  public SameCluster searchFrom(SealedSnapshot sealed, OpenSnapshot first) throws IOException {
    return new SameCluster(reactions, services(), sealed.seal(), first);
  }

  /** Returns what a plan from this snapshot must warn about. */
  public List<Note> warningsAbout(SnapshotChecks checks) {
    return reactions.warningsAbout(checks);
  }

  public boolean hasUsedSpareKey() {
    return unsealer.hasUsedSpareKey();
  }

  public SealServices services() {
    return unsealer.services();
  }

  @Override
  public void close() {
    // A command that ends early has still used the snapshot.
    undecided
        .flatMap(checks -> checks.get(Check.CHECKSUMS).warning())
        .ifPresent(reactions.dialog()::warn);
    undecided = Optional.empty();
    unsealer.close();
  }
}
