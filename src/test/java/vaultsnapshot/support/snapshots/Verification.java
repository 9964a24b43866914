package vaultsnapshot.support.snapshots;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.VerifiedSnapshot;

/** Verifies archives in memory. */
public final class Verification {
  private Verification() {}

  /** Verifies {@code archive}, and passes at most {@code maxBytes} with each read. */
  public static VerifiedSnapshot of(byte[] archive, int maxBytes) throws IOException {
    return ArchiveVerifier.verify(
        new ByteArrayInputStream(archive) {
          @Override
          public synchronized int read(byte[] buffer, int offset, int length) {
            return super.read(buffer, offset, Math.min(length, maxBytes));
          }
        });
  }

  public static VerifiedSnapshot of(byte[] archive) throws IOException {
    return of(archive, Integer.MAX_VALUE);
  }

  public static boolean refuses(byte[] archive) throws IOException {
    try {
      of(archive);
      return false;
    } catch (DamagedArchiveException refused) {
      return true;
    }
  }
}
