package vaultsnapshot.support.template;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.support.Repository;

/** One of this project's CloudFormation templates. */
public final class Template {
  private final JsonObject sections;

  private Template(JsonObject sections) {
    this.sections = sections;
  }

  /** Reads {@code template.yaml}. */
  public static Template ofThisProject() {
    return read("template.yaml");
  }

  public static Template read(String file) {
    try (Reader yaml = Files.newBufferedReader(Repository.file(file))) {
      Template template = new Template(TemplateYaml.read(yaml));
      template.copyGlobalsToFunctions();
      return template;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Resolves the template as CloudFormation does when it deploys a stack.
   *
   * @param parameters the values of parameters; the others have their defaults
   * @param names the names of resources, by logical ID; the others get generated names
   */
  public Stack deployed(Place place, Map<String, String> parameters, Map<String, String> names) {
    JsonObject declarations = section("Parameters");
    if (!declarations.keySet().containsAll(parameters.keySet())) {
      throw new IllegalArgumentException("The template doesn't have all of these: " + parameters);
    }
    Map<String, String> values = new HashMap<>();
    for (String name : declarations.keySet()) {
      values.put(name, value(name, declarations.getAsJsonObject(name), parameters));
    }
    return new Stack(this, place, values, names);
  }

  /** Returns the logical IDs of all resources, including those whose condition is false. */
  public Set<String> logicalIds() {
    return section("Resources").keySet();
  }

  public JsonObject section(String name) {
    return sections.getAsJsonObject(name);
  }

  private static String value(String name, JsonObject declaration, Map<String, String> given) {
    String value =
        Optional.ofNullable(given.get(name))
            .or(() -> Optional.ofNullable(declaration.get("Default")).map(JsonElement::getAsString))
            .orElseThrow(() -> new IllegalArgumentException("Parameter " + name + " has no value"));
    JsonElement pattern = declaration.get("AllowedPattern");
    if (pattern != null && !value.matches(pattern.getAsString())) {
      throw new IllegalArgumentException(
          "The template doesn't allow " + name + "='" + value + "': " + pattern);
    }
    return value;
  }

  private void copyGlobalsToFunctions() {
    for (JsonElement resource : section("Resources").asMap().values()) {
      if (resource
          .getAsJsonObject()
          .get("Type")
          .getAsString()
          .equals("AWS::Serverless::Function")) {
        merge(
            section("Globals").getAsJsonObject("Function"),
            resource.getAsJsonObject().getAsJsonObject("Properties"));
      }
    }
  }

  /** Merges maps. Of other values, the function's own wins. */
  private static void merge(JsonObject globals, JsonObject properties) {
    globals
        .asMap()
        .forEach((name, value) -> {
          if (!properties.has(name)) {
            properties.add(name, value);
          } else if (value.isJsonObject()) {
            merge(value.getAsJsonObject(), properties.getAsJsonObject(name));
          }
        });
  }
}
