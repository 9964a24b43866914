package vaultsnapshot.cli.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.util.HexFormat;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * Ties each change of a saved plan to the values that it replaces. With a plain hash, a reader of
 * the file could guess weak passwords.
 */
public final class PlanMacs {
  private final byte[] key;

  /** The snapshots and the request determine the wanted state, so the key depends on both. */
  public PlanMacs(Keyring keyring, PlanReport report, JsonObject request) {
    this.key =
        keyring.deriveKey(
            "vault-snapshot saved plan "
                + report.snapshots().stream().map(PlanReport.Snapshot::sha256).toList()
                + request);
  }

  public String of(PlannedChange change) {
    return HexFormat.of()
        .formatHex(Sha256.hmac(key, (change.state() + " " + change.path().text()).getBytes(UTF_8)));
  }
}
