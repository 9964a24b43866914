package vaultsnapshot.cli.options;

import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.account.AwsSessions;
import vaultsnapshot.core.errors.InvalidInputException;

/** The options {@code --profile} and {@code --region}, as in SAM and the AWS CLI. */
public final class AwsOptions {
  @Option(names = "--profile", paramLabel = "NAME", description = "Use this AWS profile.")
  private Optional<String> profile = Optional.empty();

  @Option(names = "--region", paramLabel = "NAME", description = "Use this AWS Region.")
  private Optional<String> region = Optional.empty();

  public AwsOptions withDefaultsFrom(AwsOptions defaults) {
    AwsOptions mergedOptions = new AwsOptions();
    mergedOptions.profile = profile.or(() -> defaults.profile);
    mergedOptions.region = region.or(() -> defaults.region);
    return mergedOptions;
  }

  /** Makes all AWS requests use this profile and Region. */
  public void applyTo(AwsSessions aws) throws InvalidInputException {
    if (region.isPresent() && !region.get().matches("[a-z0-9][a-z0-9-]{0,39}")) {
      throw new InvalidInputException("--region must be a Region name, such as eu-central-1");
    }
    aws.useOptions(profile, region);
  }
}
