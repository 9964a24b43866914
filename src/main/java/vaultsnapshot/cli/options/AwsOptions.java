package vaultsnapshot.cli.options;

import java.util.Optional;
import picocli.CommandLine.Option;
import vaultsnapshot.account.AwsLogin;
import vaultsnapshot.core.errors.InvalidInputException;

/** The options {@code --profile} and {@code --region}, as in SAM and the AWS CLI. */
public final class AwsOptions {
  @Option(names = "--profile", paramLabel = "NAME", description = "Use this AWS profile.")
  private Optional<String> profile = Optional.empty();

  @Option(names = "--region", paramLabel = "NAME", description = "Use this AWS Region.")
  private Optional<String> region = Optional.empty();

  /** Lets all requests to AWS use them. */
  public void apply() throws InvalidInputException {
    if (region.isPresent() && !region.get().matches("[a-z0-9][a-z0-9-]{0,39}")) {
      throw new InvalidInputException("--region", "needs a Region's name, such as eu-central-1");
    }
    AwsLogin.useOptions(profile, region);
  }
}
