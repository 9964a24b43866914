package vaultsnapshot.support.template;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;

/** A deployed template: parameters, conditions and functions are resolved. */
public final class Stack {
  private final Template template;
  private final Place place;
  private final Map<String, String> parameters;
  private final Map<String, String> names;
  private final Intrinsics intrinsics;

  Stack(Template template, Place place, Map<String, String> parameters, Map<String, String> names) {
    this.template = template;
    this.place = place;
    this.parameters = Map.copyOf(parameters);
    this.names = Map.copyOf(names);
    this.intrinsics = new Intrinsics(this, template.section("Conditions"));
  }

  /** Returns the messages of the template's rules that the parameters violate. */
  public List<String> ruleViolations() {
    return template.section("Rules").asMap().values().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(rule -> !rule.has("RuleCondition") || intrinsics.isTrue(rule.get("RuleCondition")))
        .flatMap(rule -> rule.getAsJsonArray("Assertions").asList().stream())
        .map(JsonElement::getAsJsonObject)
        .filter(assertion -> !intrinsics.isTrue(assertion.get("Assert")))
        .map(assertion -> assertion.get("AssertDescription").getAsString())
        .toList();
  }

  /** Returns a resource's properties. */
  public JsonObject properties(String logicalId) {
    return intrinsics.resolve(declaration(logicalId).get("Properties")).getAsJsonObject();
  }

  /** Returns after how many days the bucket's lifecycle rules delete objects, by their tag. */
  public Map<String, Integer> expirations() {
    Map<String, Integer> days = new TreeMap<>();
    for (JsonElement element :
        properties("Bucket").getAsJsonObject("LifecycleConfiguration").getAsJsonArray("Rules")) {
      JsonObject rule = element.getAsJsonObject();
      if (rule.has("ExpirationInDays")) {
        JsonObject tag = rule.getAsJsonArray("TagFilters").get(0).getAsJsonObject();
        days.put(tag.get("Value").getAsString(), rule.get("ExpirationInDays").getAsInt());
      }
    }
    return days;
  }

  /** Returns the logical IDs of the stack's resources of a type, such as AWS::S3::Bucket. */
  public List<String> resources(String type) {
    return template.logicalIds().stream()
        .filter(id -> type(id).equals(type) && exists(declaration(id)))
        .toList();
  }

  /** Returns the value of an output, or nothing if its condition is false. */
  public Optional<String> output(String name) {
    return Optional.of(template.section("Outputs").getAsJsonObject(name))
        .filter(this::exists)
        .map(output -> intrinsics.resolve(output.get("Value")).getAsString());
  }

  /** Returns the name of a resource. */
  public String name(String logicalId) {
    if (!exists(declaration(logicalId))) {
      throw new IllegalArgumentException(
          "The template uses " + logicalId + ", but its condition is false");
    }
    return names.getOrDefault(logicalId, "vault-snapshot-" + logicalId);
  }

  /** Returns the ARN of a resource. */
  public String arn(String logicalId) {
    String name = name(logicalId);
    return switch (type(logicalId)) {
      case "AWS::S3::Bucket" -> "arn:aws:s3:::" + name;
      case "AWS::IAM::Role" -> "arn:aws:iam::" + place.account() + ":role/" + name;
      case "AWS::Logs::LogGroup" -> arn("logs", "log-group:" + name + ":*");
      case "AWS::SQS::Queue" -> arn("sqs", name);
      case "AWS::SNS::Topic" -> arn("sns", name);
      case "AWS::KMS::Key" -> arn("kms", "key/" + name);
      default -> throw new IllegalArgumentException("Unknown ARN format of " + logicalId);
    };
  }

  /** Returns what {@code !Ref} returns for a parameter, a pseudo parameter or a resource. */
  String reference(String name) {
    return switch (name) {
      case "AWS::Region" -> place.region();
      case "AWS::AccountId" -> place.account();
      case "AWS::Partition" -> PartitionMetadata.of(Region.of(place.region())).id();
      case "AWS::StackName" -> "vault-snapshot";
      default ->
          Optional.ofNullable(parameters.get(name))
              .orElseGet(() -> type(name).equals("AWS::SNS::Topic") ? arn(name) : name(name));
    };
  }

  JsonObject mapping(String name) {
    return template.section("Mappings").getAsJsonObject(name);
  }

  private boolean exists(JsonObject declaration) {
    return !declaration.has("Condition")
        || intrinsics.holds(declaration.get("Condition").getAsString());
  }

  private String type(String logicalId) {
    return declaration(logicalId).get("Type").getAsString();
  }

  private JsonObject declaration(String logicalId) {
    return Optional.ofNullable(template.section("Resources").getAsJsonObject(logicalId))
        .orElseThrow(() -> new IllegalArgumentException("The template has no " + logicalId));
  }

  private String arn(String service, String resource) {
    return String.join(":", "arn:aws", service, place.region(), place.account(), resource);
  }
}
