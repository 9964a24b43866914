package vaultsnapshot.support.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.vault.VaultPolicy;

/**
 * The Vault policy and AppRole that {@code docs/setup/manual-setup.md} tells the reader to create.
 *
 * @param roleSettings the settings of the AppRole, without its policies
 */
public record InstallGuide(VaultPolicy policy, Map<String, Object> roleSettings) {
  private static final Pattern POLICY =
      Pattern.compile("vault policy write snapshot - <<'EOT'\n(.*?)\nEOT\n", Pattern.DOTALL);

  private static final Pattern ROLE =
      Pattern.compile("vault write auth/approle/role/snapshot token_policies=snapshot (.+)");

  /** Reads {@code docs/setup/manual-setup.md}. */
  public static InstallGuide read() {
    try {
      String page = Files.readString(Repository.file("docs/setup/manual-setup.md"));
      return new InstallGuide(
          VaultPolicy.parse(find(POLICY, page)),
          Arrays.stream(find(ROLE, page).strip().split(" +"))
              .map(setting -> setting.split("=", 2))
              .collect(Collectors.toUnmodifiableMap(parts -> parts[0], parts -> parts[1])));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static String find(Pattern pattern, String page) {
    Matcher matcher = pattern.matcher(page);
    if (!matcher.find()) {
      throw new TestServerException(
          "docs/setup/manual-setup.md doesn't contain this command: " + pattern);
    }
    return matcher.group(1);
  }
}
