package vaultsnapshot.support.commands;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.aws.LocalAws;

/**
 * Runs commands with LocalStack in the test's JVM, which is much faster than {@link
 * CommandLineProcess}. Use that for signals, other variables of AWS, and relative file names.
 */
public record CommandRunner(Map<String, String> variables, InstantSource clock) {
  static {
    // AWS's SDK reads the process's own variables, but prefers these.
    LocalAws aws = LocalAws.shared();
    System.setProperty("aws.endpointUrl", aws.endpoint().toString());
    System.setProperty("aws.endpointUrlS3", aws.endpoint().toString());
    System.setProperty("aws.endpointUrlKms", aws.endpoint().toString());
    System.setProperty("aws.region", LocalAws.REGION);
    System.setProperty(
        "aws.accessKeyId", LocalAws.credentials().resolveCredentials().accessKeyId());
    System.setProperty(
        "aws.secretAccessKey", LocalAws.credentials().resolveCredentials().secretAccessKey());
    System.setProperty("javax.net.ssl.trustStore", aws.trustStore().toString());
    System.setProperty("javax.net.ssl.trustStorePassword", LocalCa.TRUST_STORE_PASSWORD);
  }

  public CommandRunner(Map<String, String> variables) {
    this(variables, InstantSource.system());
  }

  public Result run(String... arguments) {
    return answer(List.of(), arguments);
  }

  /** Runs a command with these lines on standard input. */
  public Result answer(List<String> lines, String... arguments) {
    return new TestCommandLine(withAws()).at(clock).answer(lines, arguments);
  }

  /** Runs a command that prompts as it does for a person, who types these lines. */
  public Result onTerminal(List<String> lines, String... arguments) {
    return TestCommandLine.onTerminal(withAws()).at(clock).answer(lines, arguments);
  }

  private Map<String, String> withAws() {
    Map<String, String> all = new HashMap<>(LocalAws.shared().environment());
    all.putAll(variables);
    return all;
  }
}
