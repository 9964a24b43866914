package vaultsnapshot.core.config;

import java.net.URI;
import java.util.List;

/**
 * The backup function's settings from its environment variables.
 *
 * @param isSamLocal whether the function runs under {@code sam local invoke}. Such a run doesn't
 *     tag any snapshot as expired
 * @param logLevel the function's {@code ApplicationLogLevel}, below which Lambda drops log lines
 */
public record Settings(
    List<URI> vaultAddresses,
    ProxySettings proxy,
    StorageSettings storage,
    StagingMode staging,
    boolean isSamLocal,
    String logLevel) {

  /** Reads the settings. Use the result only if {@code environment.problems()} is empty. */
  public static Settings read(Environment environment) {
    return read(
        environment,
        VaultAddressParser.read(environment),
        ProxySettings.read(environment, "HTTPS_PROXY"));
  }

  /** Reads the settings for a backup that the CLI takes, which also supports SOCKS proxies. */
  public static Settings readForCli(Environment environment) {
    List<URI> addresses = VaultAddressParser.read(environment);
    return read(environment, addresses, ProxySettings.readForCli(environment, addresses));
  }

  private static Settings read(Environment environment, List<URI> addresses, ProxySettings proxy) {
    boolean isSamLocal = SamLocal.isLocalRun(environment);
    return new Settings(
        addresses,
        proxy,
        // A local run only has the template's default retention. Drop it, so that it isn't recorded
        // in the snapshot's metadata, where later backups would take it for the stack's retention.
        isSamLocal
            ? StorageSettings.read(environment).withoutRetentionDays()
            : StorageSettings.read(environment),
        StagingMode.read(environment),
        isSamLocal,
        environment.text("AWS_LAMBDA_LOG_LEVEL").orElse("INFO"));
  }
}
