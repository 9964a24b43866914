package vaultsnapshot.core.vault.discovery;

import java.net.URI;
import vaultsnapshot.core.config.VaultAddressParser;

/** An unsealed node of a Raft cluster. */
record NodeStatus(URI address, SealStatus seal, String clusterId, LeaderStatus leadership) {

  /**
   * Returns whether a standby was reached through a port on this machine, such as that of {@code
   * kubectl port-forward}. Then its leader's address is right, but may not work here.
   */
  boolean isStandbyBehindTunnel() {
    return VaultAddressParser.isLoopback(address)
        && leadership
            .leaderAddress()
            .filter(leader -> !leader.matches("https?://(localhost|127\\.|\\[::1]).*"))
            .isPresent();
  }

  String describe() {
    return address
        + leadership
            .leaderAddress()
            .map(leader -> " is a standby. Its leader is " + leader)
            .orElse(
                " is a standby and reports no leader. Try again in a minute, because an election may be running. If the listener hides addresses (redact_addresses), list all nodes in VAULT_ADDR, separated by commas");
  }
}
