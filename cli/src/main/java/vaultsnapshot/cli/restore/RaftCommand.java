package vaultsnapshot.cli.restore;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.SealStatus;
import vaultsnapshot.vault.NodeApi;
import vaultsnapshot.vault.RaftApi;
import vaultsnapshot.vault.RaftPeer;
import vaultsnapshot.vault.VaultVariables;

/** Only groups the subcommands. They don't inherit {@code LEAVES_CLUSTER_UNCHANGED}. */
@Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.WITHOUT_AWS})
@Command(
    name = "raft",
    mixinStandardHelpOptions = true,
    header = "List or change a cluster's Raft peers.",
    footer = {"  vault-snapshot raft peers", "  vault-snapshot raft remove-peer vault-3"},
    description = "Set VAULT_ADDR. For 'peers' and 'remove-peer', also log in with 'vault login'.",
    synopsisSubcommandLabel = "COMMAND")
public record RaftCommand(CommandContext context) {

  @Traits({Trait.LEAVES_CLUSTER_UNCHANGED, Trait.READS_VAULT_VARIABLES})
  @Command(
      name = "peers",
      mixinStandardHelpOptions = true,
      footer = {"  vault-snapshot raft peers", "  vault-snapshot raft peers --json"},
      description = "List the Raft peers.")
  int peers(@Option(names = "--json", description = "Print JSON.") boolean json)
      throws IOException, InterruptedException {
    try (VaultClient vault = ClusterLogin.newRetryingClient(context)) {
      List<RaftPeer> peers = RaftApi.of(ClusterLogin.openSession(context, vault)).listPeers();
      if (json) {
        context.printRaw(
            JsonMapper.format(Json.of("peers", peers.stream().map(JsonMapper::toObject).toList()))
                .strip());
        return ExitCode.SUCCESS;
      }
      TextTable table = new TextTable().addRow("NODE", "ADDRESS", "STATE", "VOTER");
      for (RaftPeer peer : peers) {
        String state = peer.leader() ? "leader" : "follower";
        table.addRow(peer.nodeId(), peer.address(), state, Boolean.toString(peer.voter()));
      }
      context.print(table.text());
      return ExitCode.SUCCESS;
    }
  }

  @Command(
      name = "remove-peer",
      mixinStandardHelpOptions = true,
      footer = {"  vault-snapshot raft peers", "  vault-snapshot raft remove-peer vault-3"},
      description = "Remove a permanently lost node from the Raft cluster.")
  int removePeer(
      @Parameters(paramLabel = "NODE", description = "The node ID, as shown by 'raft peers'.")
          String nodeId)
      throws IOException, InterruptedException {
    try (VaultClient vault = ClusterLogin.newRetryingClient(context)) {
      VaultSession cluster = ClusterLogin.openSession(context, vault);
      URI node = cluster.node().address();
      // Check first, because Vault reports success even for an unknown node ID.
      List<String> members =
          RaftApi.of(cluster).listPeers().stream().map(RaftPeer::nodeId).toList();
      if (!members.contains(nodeId)) {
        throw new ExplainedException(
            "The cluster at %s has no peer '%s'. Its peers are: %s"
                .formatted(node, nodeId, String.join(", ", members)));
      }
      RaftApi.of(cluster).removePeer(nodeId);
      context.print("Removed " + nodeId + " from the cluster at " + node + ".");
      return ExitCode.SUCCESS;
    }
  }

  @Command(
      name = "join",
      mixinStandardHelpOptions = true,
      footer = {
        "  vault-snapshot raft join https://vault-1.example.com:8200",
        "  vault-snapshot raft peers"
      },
      description = {
        "Join the new node at VAULT_ADDR to a cluster.",
        "Sends VAULT_CACERT, VAULT_CLIENT_CERT and the private key in VAULT_CLIENT_KEY to"
            + " the node, which uses them to connect to the leader."
      })
  int join(
      @Parameters(
              paramLabel = "ADDRESS",
              description = {"The leader's address, such as", "https://vault-1.example.com:8200."})
          URI leader)
      throws IOException, InterruptedException {
    VaultSettings settings = readSettings();
    URI node = settings.addresses().getFirst();
    try (VaultClient vault = new VaultClient(settings, Deadlines.forRequest())) {
      if (settings.clientCertificate().isPresent()) {
        context.printStderr(
            "Sending your client certificate and its private key to %s, which uses them to reach the leader."
                .formatted(node));
      }
      settings
          .ignoredSettings()
          .describeSkippedCas()
          .ifPresent(skipped ->
              context.warn("Warning: %s. They aren't sent to %s.".formatted(skipped, node)));
      SealStatus statusBeforeJoin = NodeApi.of(vault).readSealStatus(node);
      NodeApi.of(vault).join(node, leader);
      context.print(describeJoin(node, statusBeforeJoin));
      return ExitCode.SUCCESS;
    }
  }

  private static String describeJoin(URI node, SealStatus statusBeforeJoin) {
    // Vault also reports success if the node already belongs to a cluster. Detect that by its seal
    // status: a new node with Raft storage is sealed before it joins.
    if (!statusBeforeJoin.sealed() && statusBeforeJoin.storageType().equals(Optional.of("raft"))) {
      return node
          + " already belongs to a cluster, so nothing was changed. Set VAULT_ADDR to the new node that you want to add.";
    }
    return statusBeforeJoin.type().equals("shamir")
        ? "To complete the join, unseal " + node + " with the cluster's unseal keys."
        : node + " will auto-unseal and complete the join.";
  }

  @Command(
      name = "bootstrap",
      mixinStandardHelpOptions = true,
      footer = {"  vault-snapshot raft bootstrap", "  vault-snapshot raft peers"},
      description = "Bootstrap a Raft cluster at VAULT_ADDR (ha_storage \"raft\" only).")
  int bootstrap() throws IOException, InterruptedException {
    VaultSettings settings = readSettings();
    URI node = settings.addresses().getFirst();
    try (VaultClient vault = new VaultClient(settings, Deadlines.forRequest())) {
      NodeApi.of(vault).bootstrap(node);
      context.print("Started the Raft cluster at " + node + ". Now join the other nodes.");
      return ExitCode.SUCCESS;
    }
  }

  private VaultSettings readSettings() throws InvalidInputException {
    Environment environment = context.environment();
    VaultSettings settings = VaultVariables.readSettings(environment);
    environment.problems().throwIfAny("Configuration error");
    return settings;
  }
}
