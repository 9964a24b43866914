package vaultsnapshot.support.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;

/** An interactive shell on a terminal. It reads '#' and '!' differently than a script does. */
public enum Shell {
  BASH,
  ZSH;

  /** Types commands into a new shell, and returns the screen. All must succeed. */
  public String type(String commands, Path folder, Map<String, String> environment)
      throws IOException, InterruptedException {
    Machine.assumeLinux("the programs script and timeout");
    String shell =
        this == BASH
            ? "bash --norc --noediting -i"
            : "'" + InstalledTools.zsh() + "' --no-rcs --no-zle -i";
    ProcessBuilder builder =
        new ProcessBuilder("timeout", Terminal.LIMIT, "script", "-qec", shell, "/dev/null")
            .directory(folder.toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().put("HOME", folder.toString());
    builder.environment().putAll(environment);
    Process process = builder.start();
    try (Writer keyboard = process.outputWriter()) {
      keyboard.write("set -eu -o pipefail\n" + commands + "exit\n");
      keyboard.flush();
      String screen = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(screen).isZero();
      // An interactive shell goes on after a line that it can't read.
      assertThat(screen).doesNotContain("bash: ", "zsh: ");
      return screen;
    }
  }

  /** Returns the commands that let {@code aws} use LocalStack. */
  public static String awsCli(LocalAws aws) {
    // Only version 1 is a Python package. It reads payloads as with this option, but doesn't know
    // it.
    return
"""
export AWS_CA_BUNDLE='%s'
aws() {
  local word words=()
  for word; do [[ $word = --cli-binary-format || $word = raw-in-base64-out ]] || words+=("$word"); done
  '%s' -m awscli --endpoint-url '%s' "${words[@]}"
}
"""
        .formatted(
            aws.caFile(),
            InstalledTools.localstackPython(),
            aws.endpoint().toString().replace("localhost", "127.0.0.1"));
  }
}
