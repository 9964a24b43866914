package vaultsnapshot.core.vault.discovery;

import java.net.URI;
import vaultsnapshot.core.config.VaultAddressParser;

/** An unsealed node of a Raft cluster. */
record NodeStatus(URI address, SealStatus seal, String clusterId, LeaderStatus leadership) {

  /**
   * Returns whether this standby was reached through a tunnel such as {@code kubectl port-forward}:
   * its address is a loopback address, but the leader's isn't. The leader's address is then valid
   * within the cluster, but may be unreachable from this machine.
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
