package vaultsnapshot.support.servers.function;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.aws.LocalAws;

/**
 * The settings of a Lambda function.
 *
 * @param taskRoot the folder with the extracted function package
 * @param handler the class name of the handler
 * @param environment the function's environment variables
 * @param memoryMegabytes the memory size
 * @param trustStore a PKCS#12 file with the CAs of the AWS endpoints, if not the JDK's own
 */
public record FunctionOptions(
    Path taskRoot,
    String handler,
    Map<String, String> environment,
    int memoryMegabytes,
    Optional<Path> trustStore) {
  /** The class name of the backup function's handler. */
  public static final String SNAPSHOT_HANDLER = "vaultsnapshot.lambda.SnapshotHandler";

  /** Returns the backup function from {@code target/function}, with 512 MB. */
  public static FunctionOptions packaged(Map<String, String> environment) {
    return of(Repository.file("target/function"), SNAPSHOT_HANDLER, environment);
  }

  /** Returns a function with 512 MB. */
  public static FunctionOptions of(Path taskRoot, String handler, Map<String, String> environment) {
    return new FunctionOptions(taskRoot, handler, environment, 512, Optional.empty());
  }

  /** Returns the same function, which uses LocalStack instead of AWS. */
  public FunctionOptions using(LocalAws aws) {
    return new FunctionOptions(
            taskRoot, handler, environment, memoryMegabytes, Optional.of(aws.trustStore()))
        .withVariables(aws.environment());
  }

  /** Returns the same function with more environment variables. They replace existing ones. */
  public FunctionOptions withVariables(Map<String, String> variables) {
    Map<String, String> all = new HashMap<>(environment);
    all.putAll(variables);
    return new FunctionOptions(taskRoot, handler, all, memoryMegabytes, trustStore);
  }
}
