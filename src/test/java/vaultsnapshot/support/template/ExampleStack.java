package vaultsnapshot.support.template;

import java.util.HashMap;
import java.util.Map;

/** This project's template, deployed with the required parameters. */
public final class ExampleStack {
  private static final Template TEMPLATE = Template.ofThisProject();

  private ExampleStack() {}

  /** Returns the stack with these parameters in addition to the required ones. */
  public static Stack with(Map<String, String> parameters) {
    return inRegion("eu-central-1", parameters);
  }

  /** Returns a stack that has created the bucket with this name. */
  public static Stack withBucket(String bucket, Map<String, String> parameters) {
    return deploy("eu-central-1", bucket, parameters);
  }

  public static Stack inRegion(String region, Map<String, String> parameters) {
    return deploy(region, "snapshots", parameters);
  }

  private static Stack deploy(String region, String bucket, Map<String, String> parameters) {
    Map<String, String> all =
        new HashMap<>(
            Map.of(
                "ClusterName", "prod",
                "VaultAddr", "https://vault.example.com:8200",
                "CredentialsSecretArn",
                    "arn:aws:secretsmanager:eu-central-1:123456789012:secret:vault-AbCdEf",
                "AlarmEmail", "ops@example.com"));
    all.putAll(parameters);
    return TEMPLATE.deployed(new Place(region, "123456789012"), all, Map.of("Bucket", bucket));
  }

  /** Returns the policy of a bucket with this name. */
  public static String bucketPolicy(String bucket) {
    return with(Map.of())
        .properties("BucketPolicy")
        .get("PolicyDocument")
        .toString()
        .replace("snapshots", bucket);
  }

  /** Returns the environment variables of a function. */
  public static Map<String, String> environment(String function) {
    Map<String, String> variables = new HashMap<>();
    with(Map.of())
        .properties(function)
        .getAsJsonObject("Environment")
        .getAsJsonObject("Variables")
        .entrySet()
        .forEach(variable -> variables.put(variable.getKey(), variable.getValue().getAsString()));
    return variables;
  }
}
