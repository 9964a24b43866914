package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.operator.OperatorSteps;

/** A recovered CA gets its CRL, and becomes the default again. */
@Tag("both-products-weekly")
final class IssuerRecoveryIT {
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  private static String snapshotWithCa(String engine) {
    vault.enable(engine, "pki");
    vault.write(
        engine + "/root/generate/internal",
        "{'common_name':'ca','issuer_name':'root','key_type':'ec'}");
    return vault.snapshot();
  }

  @Test
  void secondRecoverBuildsTheCrl() {
    String before = snapshotWithCa("ca");
    vault.delete("ca/issuer/root");
    OperatorSteps.interruptRecover(vault, before, "ca/issuer/root", "--exact");

    // On a terminal, the first run can have paused without --exact.
    vault.recover(before, "ca/issuer/root").assertExitCode(0);

    assertThat(vault.read("ca/issuer/root/crl", "crl")).contains("BEGIN X509 CRL");
  }

  /** The second run's incident ends now, so it no longer contains the deletion. */
  @Test
  @Tag("openbao-only")
  void savedUndoUpToNowBuildsTheCrlWhenItIsRepeated() {
    String before = snapshotWithCa("other");
    vault.delete("other/issuer/root");
    String plan = vault.file("plan.json").toString();
    vault.undo(before, "--out", plan).assertExitCode(0);
    vault.undoAndCrashAfterPause("--plan", plan).assertExitCode(3);

    vault.undo("--plan", plan).assertExitCode(0);

    assertThat(vault.read("other/issuer/root/crl", "crl")).contains("BEGIN X509 CRL");
  }

  @Test
  void defaultIssuerOfADisabledEngineCanBeNamed() {
    String before = snapshotWithCa("pki");
    vault.delete("sys/mounts/pki");

    vault.recover(before, "pki/config/issuers", "pki/issuer/root").assertExitCode(0);

    assertThat(vault.read("pki/config/issuers", "default"))
        .isEqualTo(vault.read("pki/issuer/root", "issuer_id"));
  }
}
