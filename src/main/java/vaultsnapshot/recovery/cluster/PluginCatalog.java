package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonObject;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;

/** The plugins of a cluster, built in or registered. */
public final class PluginCatalog {
  /** The policy that allows a token to read it. */
  public static final String POLICY = "path \"sys/plugins/catalog\" { capabilities = [\"read\"] }";

  /** Empty if the token may not read it. */
  private final Optional<JsonObject> catalog;

  public PluginCatalog(VaultSession cluster) throws VaultException, InterruptedException {
    catalog = cluster.read(VaultOperation.PLUGINS);
  }

  public boolean isKnown() {
    return catalog.isPresent();
  }

  /** Returns whether it has a plugin such as {@code auth/ldap}. An unknown catalog has all. */
  public boolean has(String plugin) {
    String[] kindAndName = plugin.split("/", 2);
    return catalog.isEmpty() || Json.texts(catalog.get(), kindAndName[0]).contains(kindAndName[1]);
  }
}
