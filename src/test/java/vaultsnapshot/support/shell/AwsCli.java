package vaultsnapshot.support.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Runs printed {@code aws} commands against LocalStack. */
public final class AwsCli {
  private AwsCli() {}

  /** Runs a line in a shell, requires its success, and returns its output. */
  public static String run(String line) throws IOException, InterruptedException {
    LocalAws aws = LocalAws.shared();
    String function =
        "aws() { '%s' -m awscli --endpoint-url %s \"$@\"; }\n"
            .formatted(InstalledTools.localstackPython(), aws.endpoint());
    ProcessBuilder shell =
        new ProcessBuilder("sh", "-c", function + line).redirectErrorStream(true);
    shell.environment().putAll(aws.environment());
    shell.environment().put("AWS_CA_BUNDLE", aws.caFile().toString());
    Process process = shell.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
