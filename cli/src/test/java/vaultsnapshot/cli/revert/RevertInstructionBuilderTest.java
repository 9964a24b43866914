package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.plans.SamplePlans;
import vaultsnapshot.support.snapshots.CraftedSnapshot;

/** What {@code revert.txt} says about the access that a run has created. */
final class RevertInstructionBuilderTest {
  private static final String TYPES =
      "userpass approle kubernetes jwt oidc aws azure gcp cert ldap okta radius kerberos github oci plugin";
  private static final String REVIEW = "review the access that it created: ";
  private static final String MAY_DENY = "Deleting it can lift a denial: ";

  @AutoClose private static UnsealedSnapshot source;

  @BeforeAll
  static void enableAuthMethods() throws IOException {
    CraftedSnapshot crafted = CraftedSnapshot.ofOpenBao();
    for (String type : TYPES.split(" ", -1)) {
      crafted.with(
          "core/auth/" + type,
          Json.of("table", "auth", "path", "my-" + type + "/", "type", type, "uuid", type));
    }
    source = crafted.open();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "userpass/users/a",
        "approle/role/a",
        "kubernetes/role/a",
        "jwt/role/a",
        "oidc/role/a",
        "aws/role/a",
        "azure/role/a",
        "gcp/role/a",
        "cert/certs/a"
      })
  void loginIsDeleted(String item) throws IOException {
    assertThat(afterCreating("auth/my-" + item, true))
        .endsWith(
            "\n  vault delete -address=https://vault.example.com:8200 -namespace='' auth/my-"
                + item);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ldap/users/a",
        "ldap/groups/a",
        "okta/users/a",
        "okta/groups/a",
        "radius/users/a",
        "kerberos/groups/a",
        "github/map/teams/a",
        "github/map/users/a",
        "plugin/users/a"
      })
  void mappingIsNeverDeleted(String item) throws IOException {
    assertThat(afterCreating("auth/my-" + item, true))
        .doesNotContain("vault delete")
        .endsWith(MAY_DENY + "auth/my-" + item);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "auth/my-ldap/config",
        "auth/my-cert/crls/a",
        "auth/my-approle/role/a/b",
        "auth/my-oci/role/a",
        "auth/my-plugin/role/a",
        "auth/token/roles/a"
      })
  void otherAccessIsOnlyListed(String path) throws IOException {
    assertThat(afterCreating(path, true)).doesNotContain("vault delete").endsWith(REVIEW + path);
  }

  @Test
  void loginWithAnUntypeablePathIsOnlyListed() throws IOException {
    assertThat(afterCreating("auth/my-userpass/users/a ", true))
        .doesNotContain("vault delete")
        .endsWith(REVIEW + "'auth/my-userpass/users/a '");
  }

  /** Someone else may have created it. */
  @Test
  void loginWithAnUnconfirmedWriteIsOnlyListed() throws IOException {
    assertThat(afterCreating("auth/my-userpass/users/a", false))
        .doesNotContain("vault delete")
        .endsWith(REVIEW + "auth/my-userpass/users/a");
  }

  @ParameterizedTest
  @CsvSource({"deny, true", "read, false"})
  void policyMayDenyOnlyWithADenyRule(String capability, boolean mayDeny) throws IOException {
    String path = "sys/policies/acl/p";
    String text = "# \"deny\"\npath \"a\" { capabilities = [\"%s\"] }".formatted(capability);

    assertThat(afterCreating(path, true, new FieldDiff.PolicyDocument("policy", "", text)))
        .endsWith((mayDeny ? MAY_DENY : REVIEW) + path);
  }

  private static String afterCreating(String path, boolean isConfirmed, FieldDiff... fields)
      throws IOException {
    PlanReport report =
        SamplePlans.report(
            PlanReport.Operation.RECOVER,
            SamplePlans.plan(SamplePlans.change(PlannedChange.Action.CREATE, path, fields)));
    Set<FullPath> sent = Set.of(new FullPath(path));
    return String.join(
        "\n",
        new RevertInstructionBuilder(report, Optional.of(new SnapshotMounts(source)))
            .instructionsForSentWrites(sent, isConfirmed ? sent : Set.of(), Optional.empty())
            .forFile());
  }
}
