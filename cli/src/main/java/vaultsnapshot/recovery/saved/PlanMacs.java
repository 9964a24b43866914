package vaultsnapshot.recovery.saved;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.Hmac;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * Computes the MACs that tie each change of a saved plan to the values that the change replaces.
 * With a plain hash instead of a MAC, a reader of the file could guess weak passwords.
 *
 * <p>Saved files depend on every string that goes into a key (a <em>label</em>) or a MAC (a
 * <em>mark</em>), so never change one. A new format adds a mark to the MAC of the exclusions or of
 * the changes that it affects, so that nobody can remove its fields and pass a file off as an older
 * one.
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
   * @param snapshotHashes the SHA-256 hashes of the plan's snapshots
   */
  public static PlanMacs of(Keyring keyring, List<String> snapshotHashes, JsonObject request) {
    String purpose =
        "vault-snapshot saved plan [%s]%s".formatted(String.join(", ", snapshotHashes), request);
    return new PlanMacs(keyring.deriveKey(purpose + " with exclusions"));
  }

  /** Anyone can compute these checksums, so the hashed state must not depend on secret values. */
  public static PlanMacs unauthenticated(JsonObject request) {
    return new PlanMacs(("vault-snapshot saved plan " + request).getBytes(UTF_8));
  }

  public String macOfChange(PlannedChange change) {
    // This mark is for files that list GitHub's and RADIUS's policies, which older ones omitted.
    if (recreatesGitHubMapping(change)
        || change.fields().stream().anyMatch(FieldDiffs::isRadiusPolicies)) {
      return macWithMark(change, "policies");
    }
    // This mark is for files that flag such a change as an access change, which older ones didn't.
    if (change.changesAccessAtOtherPath()) {
      return macWithMark(change, "access");
    }
    // A moved mount's hash serves as the mark, so that the MAC also covers the mount's contents.
    return change
        .movedMountHash()
        .map(hash -> macWithMark(change, hash.hex()))
        .orElseGet(() -> macOfLiveValues(change.path(), change.liveValuesHash()));
  }

  private String macWithMark(PlannedChange change, String mark) {
    return hmacHex(change.liveValuesHash() + "+" + mark + " " + change.path().text());
  }

  String macOfLiveValues(FullPath path, long liveValuesHash) {
    return hmacHex(liveValuesHash + " " + path.text());
  }

  private static boolean recreatesGitHubMapping(PlannedChange change) {
    return change.action() == PlannedChange.Action.CREATE
        && change.fields().stream().anyMatch(FieldDiffs::isGitHubPolicies);
  }

  /**
   * Authenticates the excluded paths. Every newer file has this MAC, so it also carries the mark of
   * the format that lists a created role's constraints (its "bindings").
   */
  public String macOfExclusions(Collection<FullPath> paths) {
    List<String> sorted = paths.stream().map(FullPath::text).sorted().toList();
    return hmacHex(Json.of("excluded", sorted) + " with bindings");
  }

  private String hmacHex(String text) {
    return HexFormat.of().formatHex(Hmac.sha256(key, text.getBytes(UTF_8)));
  }
}
