package vaultsnapshot.core.config;

import java.net.URI;
import java.util.List;

/**
 * The snapshot function's settings from the environment.
 *
 * @param samLocal whether this is a run with {@code sam local invoke}, which lets nothing expire
 */
public record Settings(
    List<URI> vaultAddresses,
    ProxySettings proxy,
    StorageSettings storage,
    StagingMode staging,
    boolean samLocal) {

  /** Reads the settings. Use the result only if {@code environment.problems()} is empty. */
  public static Settings read(Environment environment) {
    boolean samLocal = SamLocal.isUsed(environment);
    return new Settings(
        VaultAddressParser.read(environment),
        ProxySettings.read(environment),
        // A local run only has the template's default retention. Don't record that in the snapshot,
        // because later backups would read it.
        samLocal
            ? StorageSettings.read(environment).withoutRetentionDays()
            : StorageSettings.read(environment),
        StagingMode.read(environment),
        samLocal);
  }
}
