package vaultsnapshot.cli.plan.policy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Policies have single quotes here. */
final class PolicyDiffTest {
  private static List<String> diff(String before, String after) {
    return PolicyDiff.diffRules(before.replace('\'', '"'), after.replace('\'', '"')).stream()
        .map(line -> line.replace('"', '\''))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "path 'a' { capabilities = ['list'] } path 'b' { capabilities = ['read'] }",
        "{'path':{'a':{'capabilities':['list']},'b':{'capabilities':['read']}}}",
        "{\n'path': [{\n'a': [{'capabilities': ['list']}]}, {\n'b': [{\n'capabilities': [\n'create',\n'update',\n'read'\n]\n}]\n}]\n}"
      })
  void onlyTheChangedRuleIsShownWithItsPath(String policy) {
    assertThat(diff(policy.replace("read", "sudo"), policy))
        .satisfiesExactly(
            line -> assertThat(line).matches("- (path )?'b'.*sudo.*"),
            line -> assertThat(line).matches("[+] (path )?'b'.*read.*"));
  }

  @Test
  void rulesArePairedByPath() {
    String policy =
        IntStream.range(0, 45)
            .mapToObj("path '{{team}}/%d' { capabilities = ['read'] }\n"::formatted)
            .collect(Collectors.joining());

    assertThat(diff(policy, "path 'new' {}\n" + policy.replace("'read'", "'read', 'sudo'")))
        .hasSize(91)
        .startsWith(
            "- path '{{team}}/0' { capabilities = ['read'] }",
            "+ path '{{team}}/0' { capabilities = ['read', 'sudo'] }")
        .endsWith("+ path 'new' { }");
  }

  @Test
  void longListShowsExactlyItsChangedValues() {
    Random random = new Random(1);
    List<String> tricky = List.of("a", "], [", "$1", "\\'", "\\\\", ", ");
    String rule = "path '[a]' { allowed_parameters = { 'name' = [%s] } }";
    for (int round = 0; round < 200; round++) {
      List<String> values = new ArrayList<>();
      for (int i = 0; i < 30; i++) {
        values.add("'" + i + tricky.get(random.nextInt(tricky.size())) + "'");
      }
      String before = rule.formatted(String.join(", ", values));
      String lost = values.set(random.nextInt(30), "'*'");
      String after = rule.formatted(String.join(", ", values));

      assertThat(diff(before, after))
          .containsExactly(
              "- " + rule.formatted(lost + ", (29 unchanged)"),
              "+ " + rule.formatted("'*', (29 unchanged)"));
      assertThat(diff(before.replace("allowed", "denied"), after)).contains("+ " + after);
    }
  }

  @Test
  void reindentationTakesOneLine() {
    String policy =
        "path 'a' {\n  capabilities = ['list']\n}\n".repeat(30)
            + "path 'b' {\n  capabilities = ['read']\n}";

    assertThat(diff(policy.replace("  ", "\t").replace("read", "sudo"), policy))
        .containsExactly(
            "- path 'b' { capabilities = ['sudo'] }",
            "+ path 'b' { capabilities = ['read'] }",
            "  (whitespace differs too)");
  }

  @Test
  void whitespaceThatMattersIsAChange() {
    assertThat(diff("path 'a b' {}", "path 'a  b' {}")).contains("+ path 'a  b' { }");
    assertThat(diff("# old\npath 'a' {}", "# old path 'a' {}")).contains("- path 'a' { }");
    assertThat(diff("a = <<E\nx y\nE", "a = <<E\nx  y\nE")).contains("+ x  y");
  }

  @Test
  void layoutNeverMattersAndEveryTokenDoes() {
    List<String> words =
        List.of(
            "path",
            "'a b'",
            "'a  b'",
            "'#\\''",
            "{",
            "}",
            "[",
            "]",
            "=",
            ":",
            "20",
            "# it's\n",
            "/* } */");
    Random random = new Random(1);
    Function<List<String>, String> spaced =
        tokens ->
            tokens.stream()
                .map(token -> token + List.of(" ", "\n", "\t ", "\r\n").get(random.nextInt(4)))
                .collect(Collectors.joining());
    for (int round = 0; round < 1_000; round++) {
      List<String> tokens =
          new ArrayList<>(random.ints(15, 0, words.size()).mapToObj(words::get).toList());
      String before = spaced.apply(tokens);
      assertThat(diff(before, spaced.apply(tokens))).isSubsetOf("  (only whitespace differs)");
      tokens.set(random.nextInt(tokens.size()), "'sudo'");
      assertThat(diff(before, spaced.apply(tokens)))
          .anyMatch(line -> line.matches("[+].*'sudo'.*"));
    }
  }
}
