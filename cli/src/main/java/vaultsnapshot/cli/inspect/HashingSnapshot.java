package vaultsnapshot.cli.inspect;

import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.recovery.trust.NeighborSnapshots;

/**
 * Computes a snapshot's SHA-256 during {@link #read}, whose reader must consume the whole stream.
 * The receipt has a hash too, but doesn't prove which bytes were read.
 *
 * @param onHash the callback that receives the hash, in hexadecimal
 */
record HashingSnapshot(SelectedSnapshot delegate, Consumer<String> onHash)
    implements SelectedSnapshot {
  @Override
  public <T> T read(CommandContext context, String stage, StreamReader<T> reader)
      throws IOException, InterruptedException {
    MessageDigest sha256 = Sha256.newDigest();
    T result =
        delegate.read(
            context, stage, archive -> reader.read(new DigestInputStream(archive, sha256)));
    onHash.accept(HexFormat.of().formatHex(sha256.digest()));
    return result;
  }

  @Override
  public String location() {
    return delegate.location();
  }

  @Override
  public String displayName() {
    return delegate.displayName();
  }

  @Override
  public long sizeBytes() {
    return delegate.sizeBytes();
  }

  @Override
  public Optional<Instant> storedAt() throws IOException, InterruptedException {
    return delegate.storedAt();
  }

  @Override
  public NeighborSnapshots neighbors() {
    return delegate.neighbors();
  }

  @Override
  public InputStream open(Instant deadline) throws IOException, InterruptedException {
    return delegate.open(deadline);
  }

  @Override
  public void close() {
    delegate.close();
  }
}
