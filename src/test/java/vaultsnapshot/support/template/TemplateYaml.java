package vaultsnapshot.support.template;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.Reader;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.AbstractConstruct;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/** Reads a template's YAML as JSON. {@code !Ref x} becomes {@code {"Ref": "x"}}. */
final class TemplateYaml extends SafeConstructor {
  private TemplateYaml() {
    super(new LoaderOptions());
    yamlMultiConstructors.put("!", new FunctionTag());
  }

  static JsonObject read(Reader yaml) {
    return new Gson().toJsonTree(new Yaml(new TemplateYaml()).load(yaml)).getAsJsonObject();
  }

  private final class FunctionTag extends AbstractConstruct {
    @Override
    public Object construct(Node node) {
      String function = node.getTag().getValue().substring(1);
      Object argument =
          switch (node) {
            case MappingNode mapping -> constructMapping(mapping);
            case SequenceNode sequence -> constructSequence(sequence);
            default -> constructScalar((ScalarNode) node);
          };
      return switch (function) {
        case "Ref", "Condition" -> Map.of(function, argument);
        case "GetAtt" -> Map.of("Fn::GetAtt", argument.toString().split("\\.", 2));
        default -> Map.of("Fn::" + function, argument);
      };
    }
  }
}
