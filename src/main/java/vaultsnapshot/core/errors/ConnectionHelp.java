package vaultsnapshot.core.errors;

/** The advice for a failed connection to Vault whose cause the error doesn't show. */
public final class ConnectionHelp {
  public static final String SEE_TROUBLESHOOTING =
      "For possible causes, see docs/recover/network.md#if-the-connection-fails";

  private ConnectionHelp() {}
}
