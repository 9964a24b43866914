package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleState.fields;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.ItemTable;

final class FieldMergeTest {
  private static final FieldRules APP_ROLE =
      ItemTable.recordTypeOf("auth/approle", "role/web").fieldRules();
  private static final FieldRules LDAP = ItemTable.recordTypeOf("auth/ldap", "config").fieldRules();
  private static final int SAMPLES = 3_000;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      emptyValue = "",
      textBlock =
          """
          # from                        | to                           | now                            | afterwards                     | conflicts
          token_ttl=1                   | token_ttl=1                  | token_ttl=3                    | token_ttl=3                    | ''
          token_ttl=1                   | token_ttl=2                  | token_ttl=1                    | token_ttl=1                    | ''
          token_ttl=1                   | token_ttl=2                  | token_ttl=2                    | token_ttl=1                    | ''
          token_ttl=1                   | token_ttl=2                  | token_ttl=3                    | token_ttl=3                    | token_ttl
          token_policies=a token_ttl=1  | token_policies=a+admin token_ttl=1 | token_policies=a+admin token_ttl=2 | token_policies=a token_ttl=2 | ''
          token_policies=a+b            | token_policies=b+admin       | token_policies=admin+c         | token_policies=a+c             | ''
          token_ttl=1 token_num_uses=1  | token_ttl=2 token_num_uses=2 | token_ttl=2 token_num_uses=3   | token_ttl=1 token_num_uses=3   | token_num_uses
          # Policy names ignore case.
          token_policies=a              | token_policies=a+Admin       | token_policies=a+admin         | token_policies=a               | ''
          token_policies=a+Admin        | token_policies=a+admin       | token_policies=a               | token_policies=a               | ''
          token_policies=a+Admin        | token_policies=a+admin       | token_policies=a+admin         | token_policies=a+admin         | ''
          # The old, empty networks and a later bind_secret_id=false would let anybody in.
          bind_secret_id=true           | bind_secret_id=true cidr=net | bind_secret_id=false cidr=net  | cidr=net                       | cidr
          # A lifetime stays below its maximum.
          token_ttl=9                   | token_ttl=2                  | token_ttl=2 token_max_ttl=5    | token_ttl=2 token_max_ttl=5    | token_ttl
          token_ttl=5                   | token_ttl=2                  | token_ttl=2 token_max_ttl=5    | token_ttl=5 token_max_ttl=5    | ''
          # The server would fall back to the former name.
          token_policies=               | token_policies=admin         | token_policies=admin policies=admin | token_policies=           | ''
          token_policies=a policies=a   | token_policies=a+admin       | token_policies=admin           | token_policies=                | ''
          token_policies= policies=a    | token_policies=admin         | token_policies=admin           | token_policies=a policies=a    | ''
          token_policies= token_period=0 | token_period=9              | token_period=9 period=9        | token_period=0                 | ''
          # Credentials are no edit, and don't go back.
          role_id=a token_num_uses=1    | role_id=b token_num_uses=2   | role_id=c token_num_uses=2     | role_id=c token_num_uses=1     | ''
          """)
  void roleIsMergedFieldByField(
      String from, String to, String now, String afterwards, String conflicts) {
    FieldMerge.Result result =
        FieldMerge.merge(APP_ROLE, fields(from), fields(to), fields(now), false);

    assertThat(APP_ROLE.differingFields(result.fields(), fields(afterwards))).isEmpty();
    assertThat(String.join(" ", result.conflicts())).isEqualTo(conflicts);
    assertThat(result.needsWrite())
        .isEqualTo(!APP_ROLE.differingFields(fields(now), fields(afterwards)).isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                     | to                        | now                       | old   | afterwards                | bound
          binddn=a url=a bindpass=a  | binddn=b url=b bindpass=a | binddn=b url=b bindpass=a | false | binddn=a url=a bindpass=a | ''
          binddn=a bindpass=a        | binddn=b bindpass=b       | binddn=b bindpass=b       | false | binddn=b bindpass=b       | binddn
          url=a bindpass=a           | url=b bindpass=a          | url=b bindpass=rotated    | false | url=b bindpass=rotated    | url
          userdn=a bindpass=a        | userdn=b bindpass=b       | userdn=b bindpass=b       | false | userdn=a bindpass=b       | ''
          bindpass=a ClientTLSKey=a  | bindpass=b ClientTLSKey=a | bindpass=b ClientTLSKey=c | true  | bindpass=a ClientTLSKey=c | ''
          binddn=a url=a bindpass=a  | binddn=b url=a bindpass=b | binddn=b url=c bindpass=b | true  | binddn=a url=a bindpass=a | ''
          ClientTLSCert=a ClientTLSKey=a | ClientTLSCert=b ClientTLSKey=b | ClientTLSCert=b ClientTLSKey=b | false | ClientTLSCert=b ClientTLSKey=b | ClientTLSCert
          """)
  void nameAddressAndPasswordBelongTogether(
      String from, String to, String now, boolean oldCredentials, String afterwards, String bound) {
    FieldMerge.Result result =
        FieldMerge.merge(LDAP, fields(from), fields(to), fields(now), oldCredentials);

    assertThat(result.fields()).isEqualTo(fields(afterwards));
    assertThat(String.join(" ", result.blockedByPassword())).isEqualTo(bound);
  }

  /** Terraform compares the order too. */
  @Test
  void policiesGetTheirOldOrder() {
    JsonObject from = fields("token_policies=a+b");
    JsonObject to = fields("token_policies=b");

    assertThat(FieldMerge.merge(APP_ROLE, from, to, to, false).fields()).isEqualTo(from);
  }

  @Test
  void withoutLaterWorkAllGoesBack() {
    forRandomStates((from, to, _) -> {
      FieldMerge.Result result = FieldMerge.merge(LDAP, from, to, to, true);
      assertThat(LDAP.differingFields(result.fields(), from)).isEmpty();
      assertThat(result.conflicts()).isEmpty();
    });
  }

  @Test
  void secondMergeWritesNothingAndHasTheSameConflicts() {
    forRandomStates((from, to, now) -> {
      FieldMerge.Result first = FieldMerge.merge(LDAP, from, to, now, false);
      FieldMerge.Result second = FieldMerge.merge(LDAP, from, to, first.fields(), false);
      assertThat(second.needsWrite()).isFalse();
      assertThat(second.conflicts()).isEqualTo(first.conflicts());
      assertThat(second.blockedByPassword()).isEqualTo(first.blockedByPassword());
    });
  }

  @Test
  void eachFieldKeepsLaterWorkAndIsUndoneOrNamed() {
    forRandomStates((from, to, now) -> {
      FieldMerge.Result result = FieldMerge.merge(LDAP, from, to, now, false);
      List<String> written = LDAP.differingFields(now, result.fields());
      List<String> left =
          new ArrayList<>(
              LDAP.differingFields(LDAP.differingFields(from, to), from, result.fields()));
      left.removeAll(List.of("bindpass", "token_policies"));
      assertThat(LDAP.differingFields(written, to, now)).isSubsetOf("token_policies");
      assertThat(left)
          .containsExactlyInAnyOrderElementsOf(
              Stream.concat(result.conflicts().stream(), result.blockedByPassword().stream())
                  .toList());
      for (String policy : List.of("a", "b")) {
        Predicate<JsonObject> has =
            state -> Json.textList(state, "token_policies").contains(policy);
        assertThat(has.test(result.fields()))
            .isEqualTo(has.test(has.test(from) == has.test(to) ? now : from));
      }
    });
  }

  /** The server has checked each state, but not a mixture of them. */
  @Test
  void otherSettingsAreThoseOfOneState() {
    List<String> others = List.of("userdn", "groupdn");
    forRandomStates((from, to, now) -> {
      JsonObject merged = FieldMerge.merge(LDAP, from, to, now, false).fields();
      assertThat(List.of(from, now))
          .anyMatch(state -> LDAP.differingFields(others, state, merged).isEmpty());
    });
  }

  private interface Property {
    void check(JsonObject from, JsonObject to, JsonObject now);
  }

  private static void forRandomStates(Property property) {
    Random random = new Random(1);
    for (int i = 0; i < SAMPLES; i++) {
      JsonObject from = edit(edit(fields("token_policies="), random), random);
      JsonObject to = edit(from, random);
      JsonObject now = edit(to, random);
      try {
        property.check(from, to, now);
      } catch (AssertionError failure) {
        throw new AssertionError(List.of(from, to, now).toString(), failure);
      }
    }
  }

  private static JsonObject edit(JsonObject state, Random random) {
    JsonObject edited = state.deepCopy();
    List<String> names =
        List.of(
            "binddn",
            "url",
            "bindpass",
            "userdn",
            "groupdn",
            "token_ttl",
            "token_max_ttl",
            "token_policies");
    for (int edits = random.nextInt(4); edits > 0; edits--) {
      String name = names.get(random.nextInt(names.size()));
      int choice = random.nextInt(4);
      String value =
          name.endsWith("policies") ? List.of("", "a", "b", "a+b").get(choice) : "" + choice;
      edited.asMap().putAll(fields(name + "=" + value).asMap());
    }
    long maximum = Json.wholeNumber(edited, "token_max_ttl").orElse(0L);
    return maximum > 0 && Json.wholeNumber(edited, "token_ttl").orElse(0L) > maximum
        ? state
        : edited;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                        | to                     | now                          | afterwards                   | other settings
          token_policies=a cidr=x       | token_policies=b       | token_policies=b             | token_policies=a cidr=x      | ''
          token_policies=a cidr=x       | token_policies=b       | token_policies=b uses=1      | token_policies=b uses=1      | cidr uses
          token_policies=a              | token_policies=a+deny  | token_policies=a+deny uses=1 | token_policies=a+deny uses=1 | uses
          token_policies=a              | token_policies=b       | token_policies=b token_ttl=1 | token_policies=a token_ttl=1 | ''
          token_policies=a role_id=x    | token_policies=b       | token_policies=b role_id=y   | token_policies=a role_id=y   | ''
          token_policies=a token_ttl=1  | token_policies=a       | token_policies=b uses=1      | token_policies=b uses=1 token_ttl=1 | ''
          """)
  void policiesOfALoginGoBackOnlyWithItsSettings(
      String from, String to, String now, String afterwards, String settings) {
    FieldMerge.Result result =
        FieldMerge.mergeAuthItem(APP_ROLE, fields(from), fields(to), fields(now), false);

    assertThat(APP_ROLE.differingFields(result.fields(), fields(afterwards))).isEmpty();
    assertThat(String.join(" ", result.policyRevertBlockers())).isEqualTo(settings);
  }

  @Test
  void policiesThatAreStoredAsTextAreRevertedWhole() {
    JsonObject old = Json.of("policies", "web");
    JsonObject now = Json.of("policies", "web,admin");

    assertThat(FieldMerge.merge(FieldRules.forApiJson(), old, now, now, false).fields())
        .isEqualTo(old);
  }
}
