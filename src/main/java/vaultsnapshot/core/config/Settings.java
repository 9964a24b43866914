package vaultsnapshot.core.config;

import java.net.URI;
import java.util.List;

/** The snapshot function's settings from the environment. */
public record Settings(
    List<URI> vaultAddresses, ProxySettings proxy, StorageSettings storage, StagingMode staging) {

  /** Reads the settings. Use the result only if {@code environment.problems()} is empty. */
  public static Settings read(Environment environment) {
    return new Settings(
        VaultAddressParser.read(environment),
        ProxySettings.read(environment),
        StorageSettings.read(environment),
        StagingMode.read(environment));
  }
}
