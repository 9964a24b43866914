package vaultsnapshot.recovery.snapshot.products;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Seed;

final class PolicyTextTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | path "a/*" { capabilities = ["read", /* ] */ "deny"] }
          true  | path "a" { policy = "deny" }
          true  | path "a" { Capabilities = ["deny"] }
          true  | path "a" { Policy = "deny" }
          true  | {"path": [{"a": [{"capabilities": ["deny"]}]}]}
          true  | {"path": {"a": {"policy": "deny"}}}
          false | path "a" { capabilities = ["read"] } # capabilities = ["deny"]
          false | path "waf/denylist" { capabilities = ["read"] }
          false | path "a" { capabilities = ["update"] allowed_parameters = { action = ["deny"] } }
          """)
  void onlyACapabilityDenies(boolean denies, String text) {
    assertThat(policy(text).hasDeny()).isEqualTo(denies);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          # granted | denied | policy
          a/* | a/b | path "a/*" { capabilities = ["read"] } path "/a/b" { policy = "deny" }
          a   | ``  | path "a" { capabilities = ["read"] } # path "b" { capabilities = ["deny"] }
          a f | ``  | path "a" { control_group = { factor "f" { } } capabilities = ["read"] }
          *   | *   | path "a" { capabilities = ["read"] } path b { capabilities = ["deny"] }
          *   | ``  | path a { capabilities = ["read"] }
          """)
  void rulesThatCannotBeToldApartCoverEveryPath(String granted, String denied, String text) {
    assertThat(String.join(" ", policy(text).grantedPaths())).isEqualTo(granted);
    assertThat(String.join(" ", policy(text).deniedPaths())).isEqualTo(denied);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | path "a" { denied_parameters = { token_policies = ["admin"] } }
          true  | path "a" { denied_parameters { "}" = [] b = [ 1 ] } }
          true  | {"path": {"a": {"denied_parameters": {"a": ["b"]}}}}
          false | path "a" { denied_parameters = { a = [], "*" = [ ] } capabilities = ["read"] }
          false | path "denied_parameters" { capabilities = ["read"] }
          false | path "a" { /* denied_parameters = { a = ["b"] } */ }
          """)
  void onlyDeniedValuesCount(boolean denies, String text) {
    assertThat(policy(text).hasDeniedValueList()).isEqualTo(denies);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | false | path "a/b/*" { capabilities = ["deny"] }
          false | true  | path "a/+" { capabilities = ["list"] } path "a/+/b" { policy = "deny" }
          false | true  | path "a/*" { capabilities = ["read"] } path "a/{{identity.entity.id}}/*" { policy = "write" }
          true  | false | {"path": {"a/*": {"denied_parameters": {"b": []}, "capabilities": ["list"]}, "a/b/*": {"capabilities": []}}}
          false | false | path "a/*" { capabilities = ["read", "list"] } path "a/b/*" { capabilities = ["list"] }
          false | false | path "a/data/*" { capabilities = ["read"] } path "a/metadata/*" { capabilities = ["list"] }
          false | false | path "a/*" { capabilities = ["list"] } path "a/b" { capabilities = ["deny"] }
          """)
  void onlyCompetingWildcardsChangeListings(boolean inVault, boolean inOpenBao, String text) {
    assertThat(ListPermissionCheck.mayAllowMoreIn(false, policy(text))).isEqualTo(inVault);
    assertThat(ListPermissionCheck.mayAllowMoreIn(true, policy(text))).isEqualTo(inOpenBao);
  }

  @Test
  void parametersAreNeitherSettingsNorCapabilities() {
    Random random = Seed.random();
    List<String> rules =
        List.of(
            "denied_parameters = { \"expiration\" = [] }",
            "allowed_parameters { \"}\" = [\"scan\", \"recover\"] pagination_limit = [] }",
            "\"denied_parameters\": [{\"a\": [{\"control_group\": {}}], \"expiration\": [\"\\\"]\"]}],",
            "required_parameters = [\"scan\", \"subscribe\"]");
    for (int run = 0; run < 200; run++) {
      List<String> lines =
          new ArrayList<>(random.ints(3, 0, rules.size()).mapToObj(rules::get).toList());
      lines.add(random.nextInt(4), "expiration = \"2030-01-01\"");
      PolicyText text = policy("path \"denied_parameters\" {" + String.join("\n", lines) + "}");

      assertThat(text.keywordsUnknownToVault()).as(text.text()).containsExactly("expiration");
      assertThat(text.keywordsUnknownToOpenBao()).as(text.text()).isEmpty();
      assertThat(text.hasBlock("control_group")).as(text.text()).isFalse();
    }
  }

  @Test
  void filterOfAListIsNoIdentityTemplate() {
    assertThat(policy("path \"a/{{ identity.entity.id }}\" {}").hasCustomTemplate()).isTrue();
    assertThat(policy("list_scan_response_keys_filter_path = \"a/{{ .key }}\"").hasCustomTemplate())
        .isFalse();
  }

  /** Comments of any content neither hide a rule nor make one up. */
  @Test
  void commentsChangeNothing() {
    Random random = new Random(1);
    List<String> parts =
        List.of(
            "\"",
            "{",
            "}",
            "[",
            "#",
            "//",
            "/*",
            "\\",
            "control_group = {",
            "{{",
            " ",
            "\"scan\"]");
    for (int i = 0; i < 2_000; i++) {
      String comment =
          "# "
              + random.ints(6, 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining())
              + "\n";
      boolean hasGroup = random.nextBoolean();
      PolicyText text =
          policy(
              comment
                  + "path \"a/*#\" { "
                  + comment
                  + (hasGroup ? "control_group = " + comment + "{}" : "")
                  + "}");
      assertThat(text.hasBlock("control_group")).as(comment).isEqualTo(hasGroup);
      assertThat(text.hasCustomTemplate()).as(comment).isFalse();
      assertThat(text.keywordsUnknownToVault()).as(comment).isEmpty();
    }
  }

  private static PolicyText policy(String text) {
    return PolicyText.of(Json.of("Raw", text));
  }
}
