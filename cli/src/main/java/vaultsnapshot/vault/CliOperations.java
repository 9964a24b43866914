package vaultsnapshot.vault;

import static vaultsnapshot.core.vault.http.VaultOperation.Trait.AWAITS_LEADER;
import static vaultsnapshot.core.vault.http.VaultOperation.Trait.DATA;
import static vaultsnapshot.core.vault.http.VaultOperation.Trait.NODE_SPECIFIC;
import static vaultsnapshot.core.vault.http.VaultOperation.Trait.TRANSFERS_SNAPSHOT;

import vaultsnapshot.core.vault.http.VaultOperation;

/** The requests to Vault that only the CLI sends. */
public final class CliOperations {
  public static final VaultOperation READ_VERSION =
      VaultOperation.of("product", "sys/health", "read");
  public static final VaultOperation INITIALIZE =
      VaultOperation.of("initialization", "sys/init", "update").with(NODE_SPECIFIC);
  public static final VaultOperation UNSEAL =
      VaultOperation.of("unseal", "sys/unseal", "update").with(NODE_SPECIFIC);
  public static final VaultOperation RAFT_CONFIGURATION =
      VaultOperation.of("raft configuration", "sys/storage/raft/configuration", "read");
  public static final VaultOperation JOIN =
      VaultOperation.of("raft join", "sys/storage/raft/join", "update")
          .with(NODE_SPECIFIC, AWAITS_LEADER)
          .withFailureAdvice(
              "The new node didn't join. Check its log. The new node must be able to reach the leader, and must have an empty data directory. If a private CA signed the leader's certificate, set VAULT_CACERT for this command");
  public static final VaultOperation BOOTSTRAP =
      VaultOperation.of("raft bootstrap", "sys/storage/raft/bootstrap", "update")
          .with(NODE_SPECIFIC, AWAITS_LEADER);
  public static final VaultOperation REMOVE_PEER =
      VaultOperation.of("remove peer", "sys/storage/raft/remove-peer", "update");
  public static final VaultOperation RESTORE =
      VaultOperation.of("restore", "sys/storage/raft/snapshot", "update").with(TRANSFERS_SNAPSHOT);
  public static final VaultOperation FORCE_RESTORE =
      VaultOperation.of("force restore", "sys/storage/raft/snapshot-force", "update")
          .with(TRANSFERS_SNAPSHOT);
  public static final VaultOperation WRITE_MARKER =
      VaultOperation.of("marking the current data", "cubbyhole/vault-snapshot", "create", "update");
  public static final VaultOperation READ_MARKER =
      VaultOperation.of("checking for restored data", "cubbyhole/vault-snapshot", "read");
  public static final VaultOperation MOUNTS =
      VaultOperation.of("secrets engines and auth methods", "sys/internal/ui/mounts", "read");
  public static final VaultOperation POLICIES = VaultOperation.of("policies", "sys/policy", "read");
  public static final VaultOperation NAMESPACES =
      VaultOperation.of("namespaces", "sys/namespaces?list=true", "list");
  public static final VaultOperation NODES = VaultOperation.of("nodes", "sys/ha-status", "read");
  public static final VaultOperation PLUGINS =
      VaultOperation.of("plugins", "sys/plugins/catalog", "read");
  public static final VaultOperation RUNNING_REQUESTS =
      VaultOperation.of("in-flight requests", "sys/in-flight-req", "read").with(NODE_SPECIFIC);
  public static final VaultOperation TRANSIT_SEAL = VaultOperation.of("transit seal", "", "update");

  // These three take any path, not only a secret's.
  public static final VaultOperation READ_SECRET =
      VaultOperation.of("reading data", "", "read").with(DATA);
  public static final VaultOperation WRITE_SECRET =
      VaultOperation.of("writing data", "", "update").with(DATA);
  public static final VaultOperation DELETE =
      VaultOperation.of("deleting", "", "delete").with(DATA);

  private CliOperations() {}
}
