package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.BucketConnection;
import vaultsnapshot.cli.selection.SnapshotInBucket;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.fakes.FakeBucket;

final class KeepLastSnapshotAdviceTest {
  @AutoClose private final FakeBucket bucket = new FakeBucket();

  @Test
  void commandsNameTheFullKeyUnderAParentPrefix() throws Exception {
    bucket.put(
        "vault/prod/20261122T020000Z.snap", new byte[1], Map.of(BucketObject.CLUSTER_ID_KEY, "a"));
    StorageSettings settings =
        new StorageSettings(
            "backups",
            "prod",
            Optional.of("vault/"),
            true,
            Optional.empty(),
            false,
            Optional.empty());
    BucketConnection connection = new BucketConnection(settings, bucket.bucket(settings).s3());
    CommandContext context = Contexts.silent(Map.of());

    Optional<String> step =
        KeepLastSnapshotAdvice.findAdvice(
            context, SnapshotInBucket.select(connection, "prod/20261122T020000Z.snap"));

    assertThat(step.orElseThrow())
        .contains(
            "--key vault/prod/20261122T020000Z.snap ", "--key vault/prod/20261122T020000Z.json ");
  }
}
