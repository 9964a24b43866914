package vaultsnapshot.recovery.snapshot.items;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The comparison that {@code diff} and {@code recover} share. JSON has single quotes here. */
final class FieldsTest {
  private final FieldRules rules =
      new FieldRules()
          .markVisibleAndUnordered("policies limits.rate")
          .markDurations("ttl")
          .markCredentials("PasswordHash")
          .ignoreFields("last_used")
          .markFreeFormMap("options")
          .markVisibleAndUnordered("options.version")
          .addDefaults(json("{'renewable':true}"));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
"""
{'a':null}                      | {}                              |
{'a':''}                        | {'a':null}                      |
{'a':0,'b':false}               | {}                              |
{'a':[],'b':{}}                 | {'b':null}                      |
{'a':'0001-01-01T00:00:00Z'}    | {}                              |
{'last_used':1}                 | {'last_used':2}                 |
{'policies':['a','b']}          | {'policies':['b','a']}          |
{'renewable':true}              | {}                              |
{'map':{'a':null}}              | {'map':{'a':[]}}                |
{'limits':{'rate':0}}           | {}                              |
{'token_policies':['B',' a','b']} | {'token_policies':['a','b']}  |
{'token_ttl':1,'TTL':1}         | {'token_ttl':1}                 |
{'token_policies':['A'],'policies':['A']} | {'token_policies':['a']} |
{'token_ttl':1,'ttl':2}         | {'token_ttl':1}                 | ttl
{'token_ttl':0,'ttl':1}         | {'token_ttl':0}                 | ttl
{'policies':['A']}              | {'policies':['a']}              | policies
{'token_policies':['{{.Team}}']} | {'token_policies':['{{.team}}']} | token_policies
{'a':1}                         | {}                              | a
{'a':'0'}                       | {}                              | a
{'a':'1'}                       | {'a':1}                         | a
{'a':9007199254740993}          | {'a':9007199254740992}          | a
{'renewable':false}             | {}                              | renewable
{'steps':['a','b']}             | {'steps':['b','a']}             | steps
{'map':{'permit-pty':''}}       | {'map':{'permit-agent':''}}     | map
{'map':{'permit-pty':''}}       | {}                              | map
{'map':{'a':''}}                | {'map':{'a':false}}             | map
{'options':{'flag':''}}         | {'options':{}}                  | options.flag
{'limits':{'rate':1,'burst':2}} | {'limits':{'rate':2,'burst':2}} | limits.rate
""")
  void bothDirectionsFindTheSameField(String one, String other, @Nullable String field) {
    List<String> expected = field == null ? List.of() : List.of(field);
    JsonObject first = rules.flatten(json(one));
    JsonObject second = rules.flatten(json(other));

    assertThat(rules.differingFields(first, second)).isEqualTo(expected);
    assertThat(rules.differingFields(second, first)).isEqualTo(expected);
  }

  @Test
  void onlyListedFieldsShowTheirValues() {
    List<FieldChange> changes =
        rules.changesBetween(
            json("{'ttl':3600000000000,'policies':['a','b'],'PasswordHash':'x','pin':1234}"),
            json("{'policies':['b','c'],'PasswordHash':'y','pin':4321}"));

    assertThat(changes)
        .containsExactly(
            FieldChange.of("ttl", false).withValues("1h", "0"),
            FieldChange.of("policies", false).withElements(List.of("a"), List.of("c")),
            FieldChange.of("password", true),
            FieldChange.of("pin", false));
  }
}
