package vaultsnapshot.support.servers.vault;

import java.nio.file.Path;
import java.util.Locale;
import vaultsnapshot.support.servers.InstalledTools;

/** The products that a {@link LocalCluster} can run. */
public enum Product {
  OPENBAO,
  VAULT;

  /** Returns OpenBao, or the product that the system property {@code product} selects. */
  public static Product chosen() {
    return valueOf(System.getProperty("product", "openbao").toUpperCase(Locale.ROOT));
  }

  /** Returns the server's program. The system property {@code server} replaces the chosen one's. */
  public Path program() {
    String other = System.getProperty("server", "");
    if (this == chosen() && !other.isEmpty()) {
      return Path.of(other).toAbsolutePath();
    }
    return this == VAULT ? InstalledTools.vault() : InstalledTools.openBao();
  }

  /** Returns the oldest server that {@code tools/install} has. */
  Path oldProgram() {
    return this == VAULT ? InstalledTools.oldVault() : InstalledTools.oldOpenBao();
  }
}
