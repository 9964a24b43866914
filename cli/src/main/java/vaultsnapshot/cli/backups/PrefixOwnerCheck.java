package vaultsnapshot.cli.backups;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.selection.BucketConnection;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.discovery.ActiveNode;

/**
 * Notices that {@code VAULT_ADDR} leads to another cluster than the one that the S3 prefix is for.
 * That cluster's snapshot would become the newest one there.
 */
record PrefixOwnerCheck(CommandContext context, RawCommandLine typedLine) {
  /** A cluster can return to its prefix after a while, for example when a move is rolled back. */
  private static final int SNAPSHOTS_TO_COMPARE = 100;

  /** Asks a person whether to store the snapshot of a new cluster, and refuses a script. */
  void requireKnownOrAccepted() throws IOException, InterruptedException {
    Environment environment = context.environment();
    StorageSettings storage = StorageSettings.read(environment);
    if (!environment.problems().messages().isEmpty()) {
      return; // The backup reports these together with its other invalid settings.
    }

    Optional<ActiveNode> node = findNodeOfUnknownCluster(storage);
    if (node.isEmpty()) {
      return;
    }

    String problem =
        "The snapshots in %s are from another cluster than the one at %s, whose data would become the newest snapshot there. Check VAULT_ADDR."
            .formatted(storage.s3Url(storage.clusterPrefix()), node.get().address());
    if (!context.isInteractive()) {
      throw new InvalidInputException(
          "%s Nothing was stored. If you rebuilt the cluster, take its first snapshot on a terminal, or with 'backup'.%s"
              .formatted(problem, suggestAlternative(storage)));
    }

    // Standard output is for the receipt.
    if (!context.withTextOnStandardError().askYesOrNo(problem + "\nStore the snapshot anyway?")) {
      throw new InvalidInputException("Nothing was stored.");
    }
  }

  /** Returns the active node if the prefix's snapshots name clusters, but not the node's. */
  private Optional<ActiveNode> findNodeOfUnknownCluster(StorageSettings storage)
      throws InterruptedException {
    try (BucketConnection bucket =
            new BucketConnection(storage, BucketConnection.createS3Client(context, storage));
        VaultClient vault = ClusterLogin.newClient(context)) {
      SnapshotCatalog catalog = bucket.newCatalog();
      List<ListedSnapshot> newest =
          catalog.listNewestFirst().stream().limit(SNAPSHOTS_TO_COMPARE).toList();
      if (newest.isEmpty()) {
        return Optional.empty();
      }

      ActiveNode node = vault.findActiveNode();
      boolean hasOtherCluster = false;
      for (ListedSnapshot snapshot : newest) {
        Optional<String> id = catalog.head(snapshot.name()).flatMap(BucketObject::clusterId);
        if (id.equals(Optional.of(node.clusterId()))) {
          return Optional.empty();
        }
        hasOtherCluster |= id.isPresent();
      }
      return hasOtherCluster ? Optional.of(node) : Optional.empty();
    } catch (IOException unknownOwner) {
      // A backup may work without reading the prefix, and it retries or explains other failures.
      return Optional.empty();
    }
  }

  /** {@code backup} needs a stack, and {@code --cluster} allows no other {@code CLUSTER_NAME}. */
  private String suggestAlternative(StorageSettings storage) {
    if (context.stackSelection().clusterOption().isPresent()) {
      return " To have the function back up its own cluster, run:"
          + CommandRenderer.of(context).onNewLine("backup");
    }

    return typedLine
        .suggestionText("To store this cluster under another name, run:", context)
        .replace("\n  ", "\n  CLUSTER_NAME=other-%s ".formatted(storage.cluster()));
  }
}
