package vaultsnapshot.stack.setup;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.TemplateDefaults;
import vaultsnapshot.stack.samconfig.SamEnvironment;
import vaultsnapshot.stack.samconfig.Toml.Token;

/**
 * The settings that a new SAM environment inherits from an existing cluster's environment.
 *
 * @param source the existing environment
 * @param copied the values of the inherited settings and parameters, by name
 * @param skipped the names of the settings that aren't copied, grouped by the reason
 */
public record InheritedSettings(
    SamEnvironment source, Map<String, String> copied, Map<Reason, List<String>> skipped) {
  /**
   * The settings and parameters that are neither copied nor reported as skipped, because {@code
   * setup} chooses them for each stack or they have no effect on this template.
   */
  private static final Set<String> NEVER_INHERITED =
      Set.of(
          "stack_name",
          "region",
          "resolve_s3",
          "image_repositories",
          SamEnvironment.OVERRIDES,
          "ClusterName",
          "VaultAddr",
          SamEnvironment.SECRET_ARN_PARAMETER);

  private static final Set<String> PORTABLE =
      Set.of(
          "capabilities",
          "template",
          "template_file",
          "confirm_changeset",
          "disable_rollback",
          "fail_on_empty_changeset");
  private static final Set<String> REGIONAL =
      Set.of("s3_bucket", "kms_key_id", "notification_arns", "signing_profiles");

  /** Why a setting isn't copied. */
  public enum Reason {
    OTHER_ACCOUNT,
    OTHER_REGION,
    PER_CLUSTER
  }

  /**
   * Sorts the source's settings into copied and skipped ones.
   *
   * @param alreadySet the settings and parameters for which the new environment has its own value
   */
  static InheritedSettings of(
      SamEnvironment source, Set<String> alreadySet, boolean sameAccount, boolean sameRegion)
      throws InvalidInputException {
    Set<String> parameters = source.parameters().keySet();
    InheritedSettings result =
        new InheritedSettings(source, new TreeMap<>(), new EnumMap<>(Reason.class));
    Map<String, String> values = customValues(source);
    values.keySet().removeAll(alreadySet);
    values.forEach((name, value) -> {
      if (name.equals("s3_prefix")
          || (parameters.contains(name) && !name.equals(SamEnvironment.BOUNDARY))) {
        result.skip(name, Reason.PER_CLUSTER);
      } else if (!sameAccount && !PORTABLE.contains(name)) {
        result.skip(name, Reason.OTHER_ACCOUNT);
      } else if (!sameRegion && REGIONAL.contains(name)) {
        result.skip(name, Reason.OTHER_REGION);
      } else {
        result.copied.put(name, value);
      }
    });
    return result;
  }

  private void skip(String name, Reason reason) {
    skipped.computeIfAbsent(reason, _ -> new ArrayList<>()).add(name);
  }

  /**
   * Returns the source environment's settings and parameters whose values differ from the defaults
   * that a new environment gets anyway.
   */
  private static Map<String, String> customValues(SamEnvironment source)
      throws InvalidInputException {
    Map<String, String> values = new TreeMap<>(source.parameters());
    values.entrySet().removeIf(each -> each.getValue().equals(TemplateDefaults.of(each.getKey())));
    Map<String, String> defaults =
        Map.of(
            "capabilities",
            "CAPABILITY_IAM",
            "s3_prefix",
            SetupRequest.stackNameOrDefault(source),
            "template",
            DeployDefaults.BUILT_TEMPLATE,
            "template_file",
            DeployDefaults.BUILT_TEMPLATE);
    for (String name : source.settingNames()) {
      if (source.isTable(name) && !NEVER_INHERITED.contains(name)) {
        throw new InvalidInputException(
            source.file().toString(),
            "the key '%s' in [%s] is a table, which setup can't copy to the new environment. Write it as a string of key=value pairs."
                .formatted(name, source.environmentName()));
      }
      if (source.setting(name).filter(value -> !value.equals(defaults.get(name))).isPresent()) {
        values.put(name, withoutComments(source.value(name).orElseThrow()));
      }
    }
    values.keySet().removeAll(NEVER_INHERITED);
    return values;
  }

  private static String withoutComments(List<Token> value) {
    return value.stream()
        .map(token -> token.kind().equals(",") ? ", " : token.source())
        .collect(Collectors.joining())
        .replaceFirst(", ]$", "]");
  }

  SamEnvironment applyTo(SamEnvironment target) throws InvalidInputException {
    SamEnvironment environment = target;
    for (Map.Entry<String, String> each : copied.entrySet()) {
      environment =
          each.getKey().equals(SamEnvironment.BOUNDARY)
              ? environment.withParameter(SamEnvironment.BOUNDARY, each.getValue())
              : environment.withCopyOf(each.getKey(), source);
    }
    return environment;
  }
}
