package vaultsnapshot.support.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Runs the {@code vault} commands in a text with the server's own CLI, in a shell that points
 * elsewhere.
 */
public final class PastedVaultCommands {
  private PastedVaultCommands() {}

  public static List<String> in(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> line.matches("vault .* -address=.*"))
        .toList();
  }

  public static void run(String text, Map<String, String> variables)
      throws IOException, InterruptedException {
    assertThat(in(text)).as(text).isNotEmpty();
    ProcessBuilder shell =
        new ProcessBuilder(
                "bash", "-ec", "vault() { \"$SERVER\" \"$@\"; }\n" + String.join("\n", in(text)))
            .redirectErrorStream(true);
    shell.environment().keySet().removeIf(name -> name.matches("(VAULT|BAO)_.*"));
    shell.environment().putAll(variables);
    try (RefusingPort elsewhere = new RefusingPort()) {
      shell
          .environment()
          .putAll(
              Map.of(
                  "SERVER",
                  Product.chosen().program().toString(),
                  "VAULT_ADDR",
                  elsewhere.address().toString(),
                  "VAULT_NAMESPACE",
                  "elsewhere"));
      Process process = shell.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
    }
  }
}
