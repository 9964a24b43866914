package vaultsnapshot.stack;

import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.StackResource;
import vaultsnapshot.core.errors.ExplainedException;

/** Reads a stack's resources once for all the checks and threads that need them. */
public final class StackResources {
  private final AwsClients aws;
  private final String stackName;
  private Optional<List<StackResource>> resources = Optional.empty();

  public StackResources(AwsClients aws, String stackName) {
    this.aws = aws;
    this.stackName = stackName;
  }

  synchronized List<StackResource> read() throws ExplainedException {
    if (resources.isEmpty()) {
      resources =
          Optional.of(
              aws.call(
                  CloudFormationClient.builder(),
                  "cloudformation:DescribeStackResources",
                  client ->
                      client
                          .describeStackResources(request -> request.stackName(stackName))
                          .stackResources()));
    }
    return resources.get();
  }
}
