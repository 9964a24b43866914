package vaultsnapshot.recovery.saved;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.MountHash;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * Computes the MACs that tie each change of a saved plan to the values that the change replaces.
 * With a plain hash instead of a MAC, a reader of the file could guess weak passwords.
 */
public final class PlanMacs {
  private final byte[] key;

  public PlanMacs(byte[] key) {
    this.key = key;
  }

  /**
   * Derives the MAC key from a snapshot's keyring. The snapshots and the request determine what the
   * plan writes, so the MAC key depends on both.
   *
   * @param snapshots the SHA-256 hashes of the plan's snapshots
   * @param isLegacy whether version 0.3.0 saved the plan (see {@link ApprovedPlan#isLegacy}). The
   *     MAC key depends on this too, so a newer file can't be passed off as a legacy file
   */
  public static PlanMacs of(
      Keyring keyring, List<String> snapshots, JsonObject request, boolean isLegacy) {
    return new PlanMacs(
        keyring.deriveKey(
            "vault-snapshot saved plan [%s]%s%s"
                .formatted(
                    String.join(", ", snapshots), request, isLegacy ? "" : " with exclusions")));
  }

  /**
   * Returns checksums for a plan that is made without keys. Anyone can compute them, so the states
   * of its changes must not depend on secret values.
   */
  public static PlanMacs withoutKeys(JsonObject request) {
    return new PlanMacs(("vault-snapshot saved plan " + request).getBytes(UTF_8));
  }

  public String ofChange(PlannedChange change) {
    // This MAC marks a file that lists the policies, so nobody can remove them and pass the file
    // off as an older one.
    return recreatesMapping(change)
        ? of(change.state() + "+policies " + change.path().text())
        : withMovedContents(change, MountHash::current);
  }

  /**
   * Returns whether the MAC is from version 0.13 or earlier, and so its file omits the policies.
   */
  boolean predatesMappedPolicies(PlannedChange change, @Nullable String mac) {
    return recreatesMapping(change) && ofChange(change.path(), change.state()).equals(mac);
  }

  private static boolean recreatesMapping(PlannedChange change) {
    return change.action() == PlannedChange.Action.CREATE
        && change.fields().stream().anyMatch(FieldDiffs::isMappedPolicies);
  }

  String ofChange(FullPath path, long state) {
    return of(state + " " + path.text());
  }

  /** Returns whether this version, or an earlier one, would have saved this MAC for the change. */
  boolean matches(PlannedChange change, @Nullable String mac) {
    return ofChange(change).equals(mac)
        || withMovedContents(change, MountHash::withDeletedVersions).equals(mac)
        // Up to version 0.11, the MAC didn't cover the contents of a mount that moves aside.
        || ofChange(change.path(), change.state()).equals(mac);
  }

  private String withMovedContents(PlannedChange change, Function<MountHash, String> hash) {
    return change
        .movedContents()
        .map(hash)
        .map(contents -> of(change.state() + "+" + contents + " " + change.path().text()))
        .orElseGet(() -> ofChange(change.path(), change.state()));
  }

  /**
   * Returns the MAC of the excluded paths. The MAC also marks the file as one that lists the
   * bindings of created roles (their limits on logins and on what they issue), so nobody can remove
   * those and pass the file off as an older one.
   */
  public String ofExclusions(Collection<FullPath> paths) {
    return of(exclusions(paths) + " with bindings");
  }

  /**
   * Returns the MAC of the excluded paths as version 0.4 of the CLI computed it. That version's
   * files don't list the bindings of created roles.
   */
  String ofExclusionsWithoutBindings(Collection<FullPath> paths) {
    return of(exclusions(paths));
  }

  private static String exclusions(Collection<FullPath> paths) {
    return Json.of("excluded", paths.stream().map(FullPath::text).sorted().toList()).toString();
  }

  private String of(String text) {
    return HexFormat.of().formatHex(Sha256.hmac(key, text.getBytes(UTF_8)));
  }
}
