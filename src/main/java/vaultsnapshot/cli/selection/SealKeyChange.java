package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys;

/** Says what {@link EarlierKeys} finds. */
public final class SealKeyChange {
  private SealKeyChange() {}

  /** Returns a warning if the snapshot comes from the bucket, and earlier ones have another key. */
  public static Optional<String> describe(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    if (!EarlierKeys.matterFor(seal) || !CatalogConnection.isAddress(location)) {
      return Optional.empty();
    }
    return switch (compare(context, location, seal)) {
      case EarlierKeys.SameKey _ -> Optional.empty();
      case EarlierKeys.NoEarlierSnapshot _ -> {
        context.note(
            "This snapshot is sealed with the key %s. Check that the cluster you backed up used this seal key; the CLI has no earlier snapshot to confirm it. If the key is unfamiliar, the snapshot may be forged, so don't use it."
                .formatted(Printable.line(seal.keyId().isEmpty() ? seal.type() : seal.keyId())));
        yield Optional.empty();
      }
      case EarlierKeys.OtherKey(SnapshotName earlier, Seal other) ->
          Optional.of(
              warning(seal, earlier, other.keyId().isEmpty() ? other.type() : other.keyId()));
      case EarlierKeys.UnknownKey(SnapshotName earlier, String reason) ->
          Optional.of(warning(seal, earlier, "unknown. " + reason));
    };
  }

  private static EarlierKeys.KeyHistory compare(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    if (CatalogConnection.foreignKey(location).isPresent()) {
      return new EarlierKeys.NoEarlierSnapshot();
    }
    try (CatalogConnection store = CatalogConnection.openFor(context, location)) {
      return new EarlierKeys(store.catalog()).compare(location, seal);
    }
  }

  private static String warning(Seal seal, SnapshotName earlier, String earlierKey) {
    return """
    The snapshot is encrypted with a different seal key than an earlier snapshot:
      This snapshot: %s
      Earlier snapshot (%s): %s
    Check that this snapshot's key is your cluster's. If it isn't, someone else uploaded the snapshot to the bucket.\
    """
        .formatted(Printable.line(seal.keyId()), earlier.key(), Printable.line(earlierKey));
  }
}
