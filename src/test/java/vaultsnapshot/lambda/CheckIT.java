package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.FunctionSetup;
import vaultsnapshot.support.backup.LoggedInvocation;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.backup.RunningFunction;
import vaultsnapshot.support.manual.InstallGuide;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.VaultPolicy;

/**
 * The check finds what would stop a backup, and docs/setup/manual-setup.md has the least possible
 * policy.
 */
final class CheckIT {
  private static final VaultPolicy POLICY = InstallGuide.read().policy();

  private static PreparedCluster cluster;
  private static FunctionSetup deployment;
  @AutoClose private static RunningFunction function;

  @BeforeAll
  static void start() {
    cluster = PreparedCluster.shared();
    deployment = FunctionSetup.create(cluster.secret());
    function = deployment.start();
    cluster.setup().enableAuth("approle", "reduced");
  }

  @Test
  void checkStoresNothingAndLeavesNoToken() {
    deployment.putSecret(cluster.secret().toString());
    List<String> keys = deployment.keys();
    assertThat(CheckAnswer.of(function).failedFindings()).isEmpty();
    assertThat(deployment.keys()).isEqualTo(keys);
    assertThat(deployment.unfinishedUploads()).isEmpty();
    assertThat(cluster.tokens()).isEmpty();
  }

  @Test
  void missingNativeCryptoIsOnlyANote() {
    deployment.putSecret(cluster.secret().toString());
    String withoutLibrary = "-Dcom.amazon.corretto.crypto.provider.useExternalLib=true";
    try (RunningFunction slow = deployment.with("JAVA_TOOL_OPTIONS", withoutLibrary).start()) {
      CheckAnswer checks = CheckAnswer.of(slow);
      assertThat(checks.passed()).isTrue();
      assertThat(checks.finding("crypto")).contains("isn't active");
      assertThat(checks.byName().get("crypto").get("result").getAsString()).isEqualTo("note");
    }
  }

  @Test
  void wrongLoginIsReportedAndTheBucketIsStillChecked() {
    JsonObject secret = cluster.secret();
    secret.addProperty("secret_id", "0f1e2d3c-0000-4000-8000-000000000000");
    deployment.putSecret(secret.toString());
    CheckAnswer checks = CheckAnswer.of(function);
    assertThat(checks.failedNames()).containsExactly("login");
    assertThat(checks.finding("login")).contains("Rotate the credentials", "docs/setup/login.md");
    assertThat(checks.passedNames()).contains("bucket: write");
  }

  @Test
  void missingBucketIsReportedAndTheClusterIsStillChecked() {
    deployment.putSecret(cluster.secret().toString());
    deployment.deleteBucket();
    try {
      CheckAnswer checks = CheckAnswer.of(function);

      assertThat(checks.failedFindings().toString()).contains(deployment.bucket());
      assertThat(checks.passedNames()).contains("login");
    } finally {
      deployment.createBucket();
    }
  }

  @Test
  void documentedRoleHasOnlyTheDocumentedPolicy() {
    BaoAnswer login = cluster.openBao().leader().api().post("auth/approle/login", cluster.secret());
    assertThat(login.auth().get("policies")).hasToString("[\"" + BaoSetup.SNAPSHOT_POLICY + "\"]");
    cluster.revokeTokens();
  }

  @ParameterizedTest
  @MethodSource("grants")
  void missingGrantIsReportedWithItsPolicyLine(VaultPolicy.Grant grant) {
    cluster.setup().policy("reduced", POLICY.without(grant).hcl());
    Map<String, Object> settings = InstallGuide.read().roleSettings();
    deployment.putSecret(cluster.appRole("reduced", List.of("reduced"), settings).toString());
    String event = Events.labelled("without-" + POLICY.grants().indexOf(grant));
    LoggedInvocation backup = LoggedInvocation.by(function, event);
    CheckAnswer checks = CheckAnswer.of(function);
    assertThat(Stream.concat(backup.problems().stream(), checks.failedFindings().stream()))
        .isNotEmpty()
        .allMatch(problem -> problem.contains(grant.hcl()));
    assertThat(checks.failedNames()).hasSize(1);
    assertThat(backup.status())
        .isEqualTo(grant.path().equals("sys/storage/raft/snapshot") ? "failed" : "stored");
    cluster.revokeTokens();
  }

  static List<VaultPolicy.Grant> grants() {
    return POLICY.grants();
  }
}
