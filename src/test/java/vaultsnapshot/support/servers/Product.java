package vaultsnapshot.support.servers;

import java.nio.file.Path;
import java.util.Locale;

/** The products that a {@link LocalCluster} can run. */
public enum Product {
  OPENBAO,
  VAULT;

  /** Returns OpenBao, or the product that the system property {@code product} selects. */
  public static Product chosen() {
    return valueOf(System.getProperty("product", "openbao").toUpperCase(Locale.ROOT));
  }

  /** Returns the server's program. */
  public Path program() {
    return this == VAULT ? InstalledTools.vault() : InstalledTools.openBao();
  }
}
