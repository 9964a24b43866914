package vaultsnapshot.recovery.saved;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * Ties each change of a saved plan to the values that it replaces. With a plain hash, a reader of
 * the file could guess weak passwords.
 */
public final class PlanMacs {
  private final byte[] key;

  public PlanMacs(byte[] key) {
    this.key = key;
  }

  /**
   * The snapshots and the request determine the wanted state, so the key depends on both.
   *
   * @param snapshots their SHA-256 hashes
   * @param isLegacy see {@link ApprovedPlan#isLegacy}. A newer file can't pass for such a file,
   *     because its key differs
   */
  public static PlanMacs of(
      Keyring keyring, List<String> snapshots, JsonObject request, boolean isLegacy) {
    return new PlanMacs(
        keyring.deriveKey(
            "vault-snapshot saved plan [%s]%s%s"
                .formatted(
                    String.join(", ", snapshots), request, isLegacy ? "" : " with exclusions")));
  }

  public String ofChange(FullPath path, long state) {
    return of(state + " " + path.text());
  }

  /**
   * Returns the MAC of the excluded paths. The MAC also proves that the file lists bindings, so
   * nobody can remove them and pass the file off as an older one.
   */
  public String ofExclusions(Collection<FullPath> paths) {
    return of(exclusions(paths) + " with bindings");
  }

  /** Returns the MAC of version 0.4, whose files don't list the bindings of created roles. */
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
