package vaultsnapshot.stack.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;
import vaultsnapshot.stack.samconfig.SamConfigEnv;
import vaultsnapshot.stack.setup.DeployDefaults;

/**
 * Finds two risky settings in samconfig.toml: a {@code template_file} that makes SAM save its
 * settings in the build directory, and an {@code s3_prefix} that is shared with another stack, so
 * that {@code sam delete} removes the deployment package of both.
 */
public record SamConfigCheck(SamConfigEnv configEnv) {
  public List<StackFinding> run() {
    return Stream.concat(checkTemplateFileKey().stream(), checkSharedS3Prefix().stream()).toList();
  }

  private Optional<StackFinding> checkTemplateFileKey() {
    if (!configEnv
        .setting("template_file")
        .equals(Optional.of(DeployDefaults.BUILT_TEMPLATE_PATH))) {
      return Optional.empty();
    }
    Path strayConfigFile = configEnv.file().resolveSibling(".aws-sam/build/samconfig.toml");
    String advice =
        "In %s, rename the key 'template_file' to 'template'. Otherwise, 'sam deploy --guided' and --save-params save your settings under .aws-sam/build, where the next build deletes them."
            .formatted(configEnv.file());
    return Optional.of(
        Files.exists(strayConfigFile)
            ? new StackFinding(
                Result.WARNING,
                "template_file",
                "SAM saved settings in %s. Copy the values that you need into your own samconfig.toml. %s"
                    .formatted(strayConfigFile, advice))
            : new StackFinding(Result.NOTE, "template_file", advice));
  }

  private Optional<StackFinding> checkSharedS3Prefix() {
    try {
      for (SamConfigEnv other : configEnv.envsAlreadySetUp()) {
        if (!other.stackName().equals(configEnv.stackName())
            && packageLocation(other).equals(packageLocation(configEnv))) {
          return Optional.of(
              new StackFinding(
                  Result.NOTE,
                  "s3_prefix",
                  "This stack shares its deployment package with the stack of the SAM environment [%s], so running 'sam delete' on either stack deletes the package for both. Give each its own s3_prefix in %s, and deploy both."
                      .formatted(other.environmentName(), configEnv.file())));
        }
      }
      return Optional.empty();
    } catch (InvalidInputException unreadable) {
      return Optional.of(
          new StackFinding(
              Result.NOTE,
              "s3_prefix",
              "Couldn't compare the stack with the SAM configuration. " + unreadable.getMessage()));
    }
  }

  private static List<Optional<String>> packageLocation(SamConfigEnv samConfigEnv)
      throws InvalidInputException {
    return List.of(
        samConfigEnv.accountId(),
        samConfigEnv.region(),
        samConfigEnv.setting("s3_bucket"),
        samConfigEnv.setting("s3_prefix"));
  }
}
