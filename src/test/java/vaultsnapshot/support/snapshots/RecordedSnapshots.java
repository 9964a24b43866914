package vaultsnapshot.support.snapshots;

import java.nio.file.Files;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Unchecked;

/** Snapshots of former test clusters, for tests that don't decrypt them. */
public final class RecordedSnapshots {
  private RecordedSnapshots() {}

  /** Returns a snapshot or a spare key from {@code src/test/resources/openable}. */
  public static byte[] read(String name) {
    return resource("openable/" + name);
  }

  /**
   * Returns {@code snapshot.snap} after {@code CraftedSnapshot.withMovedSeal} of the CLI's tests.
   */
  public static byte[] withMovedSeal() {
    return resource("crafted/moved-seal.snap");
  }

  /** Returns {@code awskms.snap} with another account's KMS key in {@code SHA256SUMS.sealed}. */
  public static byte[] withOtherKmsKeyInChecksums() {
    return resource("crafted/other-kms-key-in-checksums.snap");
  }

  private static byte[] resource(String path) {
    return Unchecked.get(() -> Files.readAllBytes(Repository.file("src/test/resources/" + path)));
  }
}
