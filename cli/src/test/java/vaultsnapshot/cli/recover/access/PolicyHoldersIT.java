package vaultsnapshot.cli.recover.access;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;

/** Attaches a policy in each auth method that the server has built in. */
@Tag("both-products-weekly")
final class PolicyHoldersIT {
  private static final String POLICIES = "sys/policies/acl/";
  private static final String JWT =
      "role/a {'role_type':'jwt','user_claim':'sub','bound_subject':'a',@}";

  /** Each method's paths and their bodies, in which @ stands for its {@code token_policies}. */
  private static final Map<String, List<String>> HOLDERS =
      Map.ofEntries(
          entry("alicloud", List.of("role/a {'arn':'acs:ram::1:role/a',@}")),
          entry("approle", List.of("role/a {@}")),
          entry("aws", List.of("role/a {'auth_type':'ec2','bound_ami_id':'a',@}")),
          entry("azure", List.of("role/a {'bound_service_principal_ids':'a',@}")),
          entry("cert", List.of("certs/a {'certificate':'" + new LocalCa().pem() + "',@}")),
          entry("cf", List.of("roles/a {@}")),
          entry("gcp", List.of("role/a {'type':'iam','bound_service_accounts':'*',@}")),
          entry(
              "github",
              List.of(
                  "map/teams/a {'value':'other,NAME'}",
                  "map/users/a {'value':'NAME'}",
                  "config {'organization':'a','organization_id':1,@}")),
          entry("jwt", List.of(JWT)),
          entry(
              "kerberos",
              List.of("groups/a {'policies':'NAME'}", "config/ldap {'url':'ldap://127.0.0.1',@}")),
          entry(
              "kubernetes",
              List.of(
                  "role/a {'bound_service_account_names':'a','bound_service_account_namespaces':'a',@}")),
          entry(
              "ldap",
              List.of(
                  "users/a {'policies':'NAME'}",
                  "groups/a {'policies':'NAME'}",
                  "config {'url':'ldap://127.0.0.1',@}")),
          entry("oci", List.of("role/a {'ocid_list':'a',@}")),
          entry("oidc", List.of(JWT)),
          entry(
              "okta",
              List.of(
                  "users/a {'policies':'NAME'}",
                  "groups/a {'policies':'NAME'}",
                  "config {'org_name':'a',@}")),
          entry("pcf", List.of("roles/a {@}")),
          entry(
              "radius",
              List.of(
                  "users/a {'policies':'NAME'}",
                  "config {'host':'127.0.0.1','secret':'s','unregistered_user_policies':'NAME'}")),
          entry("token", List.of("roles/a {'allowed_policies':'NAME'}")),
          entry("userpass", List.of("users/a {'password':'p',@}")));

  @AutoClose private static OperatedCluster vault;
  private static List<String> types;
  private static JsonPlan live;
  private static JsonPlan fromSnapshot;
  private static JsonPlan recreating;

  @BeforeAll
  static void attachPolicies() {
    vault = new OperatedCluster(1);
    types = new ArrayList<>(Json.textList(vault.read("sys/plugins/catalog"), "auth"));
    types.forEach(type -> vault.enable("auth/" + type, type));
    types.add("token");
    for (String type : types) {
      vault.write(POLICIES + type, "{'policy':'# empty'}");
      for (String holder : holdersOf(type)) {
        vault.write(
            pathOf(type, holder),
            holder.split(" ", 2)[1].replace("@", "'token_policies':'NAME'").replace("NAME", type));
      }
    }
    String snapshot = vault.snapshot();
    types.forEach(type -> vault.delete(POLICIES + type));
    live = JsonPlan.of(vault.recover(snapshot, POLICIES, "--dry-run", "--json"), 0);
    fromSnapshot =
        JsonPlan.of(vault.recover(snapshot, POLICIES, "--exact", "--dry-run", "--json"), 0);
    types.forEach(type -> vault.delete(pathOf(type, holdersOf(type).getFirst())));
    recreating = JsonPlan.of(vault.undo(snapshot, "--dry-run", "--json"), 0);
  }

  static List<String> types() {
    return types;
  }

  @ParameterizedTest
  @MethodSource("types")
  void liveAndSnapshotCountsAgree(String type) {
    JsonObject attachments = attachments(live, type);

    assertThat(attachments).isEqualTo(attachments(fromSnapshot, type));
    assertThat(Json.text(attachments, "gap")).isEmpty();
    assertThat(
            Json.objectOrEmpty(attachments, "counts").asMap().values().stream()
                .mapToInt(JsonElement::getAsInt)
                .sum())
        .isEqualTo(holdersOf(type).size());
  }

  @ParameterizedTest
  @MethodSource("types")
  void recreatedItemShowsItsPolicies(String type) {
    assertThat(recreating.fields(pathOf(type, holdersOf(type).getFirst())))
        .containsAnyOf(
            new FieldDiff.ListDiff("token_policies", List.of(), List.of(type)),
            new FieldDiff.ListDiff("policies", List.of(), List.of(type)),
            new FieldDiff.ListDiff("allowed_policies", List.of(), List.of(type)),
            new FieldDiff.Value("value", "none", "other," + type));
  }

  private static JsonObject attachments(JsonPlan plan, String type) {
    return Json.objectOrEmpty(plan.change(POLICIES + type), "attachments");
  }

  private static List<String> holdersOf(String type) {
    return Objects.requireNonNull(HOLDERS.get(type), type);
  }

  private static String pathOf(String type, String holder) {
    return "auth/%s/%s".formatted(type, holder.split(" ", 2)[0]);
  }
}
