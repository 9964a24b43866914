package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.support.fakes.FakeBucket;

final class SnapshotLookupTest {
  private static final byte[] CONTENT = {1};

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private final SnapshotCatalog catalog = bucket.catalog();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "prod/20261122T020000Z.snap",
        "prod/20261122T020000Z",
        "20261122T020000Z.snap",
        "20261122T020000Z"
      })
  void nameAcceptsKeysWithoutFolderOrExtension(String key) {
    assertThat(catalog.parseName(key).map(SnapshotName::key))
        .contains("prod/20261122T020000Z.snap");
  }

  @ParameterizedTest
  @ValueSource(strings = {"vault/other/20261122T020000Z.snap", "20261122", "prod/"})
  void otherKeysHaveNoName(String key) {
    assertThat(catalog.parseName(key)).isEmpty();
  }

  @Test
  void directoryEndsWithSlash() {
    assertThat(catalog.keyPrefix()).isEqualTo("prod/");
  }

  @Test
  void archivedSnapshotIsListedButNotReadable() throws Exception {
    SnapshotName name = catalog.parseName("20261122T020000Z").orElseThrow();
    bucket.put(name.key(), CONTENT, Map.of());
    assertThat(catalog.head(name).map(BucketObject::isReadable)).contains(true);
    bucket.header(name.key(), "x-amz-storage-class", "GLACIER");
    assertThat(catalog.head(name).map(BucketObject::isReadable)).contains(false);
    assertThat(catalog.listNewestFirst()).hasSize(1);
  }

  @Test
  void clustersThatShareAFolderAreReported() throws Exception {
    storeFrom("a", "20261122T010000Z", "20261122T020000Z");
    storeFrom("b", "20261122T030000Z", "20261122T040000Z");
    assertThat(new SharedPrefixCheck(catalog).findProblem()).as("a rebuilt cluster").isEmpty();
    storeFrom("a", "20261122T043000Z-before-restore");
    assertThat(new SharedPrefixCheck(catalog).findProblem()).as("a mistaken restore").isEmpty();
    storeFrom("a", "20261122T050000Z");
    assertThat(new SharedPrefixCheck(catalog).findProblem()).as("the old data restored").isEmpty();

    storeFrom("b", "20261122T060000Z");
    assertThat(new SharedPrefixCheck(catalog).findProblem().orElseThrow())
        .startsWith(
            "Several clusters store their snapshots in prod/: the cluster at https://a (ID a), the"
                + " cluster at https://b (ID b). You could restore the wrong cluster's data. Give each its own CLUSTER_NAME");
  }

  private void storeFrom(String cluster, String... stamps) {
    for (String stamp : stamps) {
      bucket.put(
          "prod/" + stamp + ".snap",
          CONTENT,
          Map.of("cluster-id", cluster, "active-node", "https://" + cluster));
    }
  }
}
