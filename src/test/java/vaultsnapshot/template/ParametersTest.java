package vaultsnapshot.template;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.template.Template;

/** A new parameter must appear wherever users look for it. */
final class ParametersTest {
  private final Template template = Template.ofThisProject();
  private final Set<String> parameters = template.section("Parameters").keySet();

  @Test
  void eachIsInOneGroupOfTheConsole() {
    JsonObject console =
        template.section("Metadata").getAsJsonObject("AWS::CloudFormation::Interface");

    assertThat(Json.objects(console, "ParameterGroups"))
        .flatMap(group -> Json.textList(group, "Parameters"))
        .containsExactlyInAnyOrderElementsOf(parameters);
  }

  @Test
  void eachHasARowInTheManual() throws IOException {
    String firstColumn =
        Page.read("docs/reference/configuration.md")
            .text()
            .lines()
            .filter(line -> line.startsWith("| `"))
            .map(row -> row.substring(0, row.indexOf('|', 1)))
            .collect(Collectors.joining());

    assertThat(parameters).allSatisfy(name -> assertThat(firstColumn).contains("`" + name + "`"));
  }
}
