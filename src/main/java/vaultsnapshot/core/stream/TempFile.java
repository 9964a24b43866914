package vaultsnapshot.core.stream;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.text.Amounts;

/**
 * An output stream to a temporary file, whose content can be read back several times. Closing the
 * stream deletes the file.
 *
 * <p>Only the file's owner can read it. On Unix, the JDK unlinks a DELETE_ON_CLOSE file as soon as
 * it is open, so even a killed process leaves no file.
 */
public final class TempFile extends OutputStream {
  /** Free space that is left for other files in the directory. */
  private static final long RESERVE_BYTES = 16L << 20;

  /** The free space isn't checked for every write, because that is slower than a small write. */
  private static final long MAX_UNCHECKED_BYTES = RESERVE_BYTES / 2;

  private final Path directory;
  private final LongSupplier freeSpace;
  private final FileChannel channel;

  private long bytesUntilSpaceCheck;

  TempFile(Path directory, LongSupplier freeSpace) throws IOException {
    this.directory = directory;
    this.freeSpace = freeSpace;
    this.channel =
        FileChannel.open(
            directory.resolve("vault-snapshot-" + UUID.randomUUID() + ".tmp"),
            Set.of(CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE, NOFOLLOW_LINKS),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  public static TempFile createIn(Path directory) throws IOException {
    // Get the free space from java.io.File, because Files.getFileStore() fails in a chroot, which
    // people use in rescue systems.
    try {
      return new TempFile(directory, directory.toFile()::getUsableSpace);
    } catch (FileSystemException failure) {
      String reason =
          switch (failure) {
            case NoSuchFileException _ -> "The directory doesn't exist";
            case AccessDeniedException _ -> "Permission denied";
            default ->
                Objects.requireNonNullElse(
                    failure.getReason(), "The operating system rejected the write");
          };
      throw notWritableError(directory, reason, failure);
    }
  }

  private static ExplainedException notWritableError(
      Path directory, String reason, IOException cause) {
    return new ExplainedException(
        "Can't write a temporary file in %s: %s. Set TMPDIR to another directory"
            .formatted(directory, reason),
        cause);
  }

  @Override
  public void write(int singleByte) throws IOException {
    write(new byte[] {(byte) singleByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (length > bytesUntilSpaceCheck) {
      requireSpace(length);
    }
    bytesUntilSpaceCheck -= length;
    ByteBuffer source = ByteBuffer.wrap(bytes, offset, length);
    try {
      while (source.hasRemaining()) {
        channel.write(source);
      }
    } catch (ClosedChannelException closed) {
      throw closed;
    } catch (IOException failure) {
      throw notWritableError(directory, Failures.message(failure), failure);
    }
  }

  /** Also postpones the next check in {@link #write}. To fail early, pass the total size. */
  public void requireSpace(long bytes) throws IOException {
    long neededBytes = bytes + RESERVE_BYTES;
    long freeBytes = freeSpace.getAsLong();
    if (freeBytes < neededBytes) {
      throw new ExplainedException(
          "%s is too small for the snapshot: it has %s free, and needs at least %s more. Set TMPDIR to another directory. When taking a backup, you can set STAGING=stream instead (stack parameter Staging), which needs no disk space"
              .formatted(
                  directory,
                  Amounts.formatSize(freeBytes),
                  Amounts.formatSize(neededBytes - freeBytes)));
    }
    bytesUntilSpaceCheck = Math.min(freeBytes - RESERVE_BYTES, MAX_UNCHECKED_BYTES);
  }

  public void clear() throws IOException {
    channel.truncate(0);
  }

  public long sizeBytes() throws IOException {
    return channel.size();
  }

  public InputStream open() {
    return openAt(0);
  }

  /** Opens the content for reading at a byte offset. The stream fails once the file is closed. */
  public InputStream openAt(long position) {
    return new FileInput(position);
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  /** A stream with its own position, so that the file can be read several times. */
  private final class FileInput extends BulkReadInputStream {
    private long position;

    FileInput(long position) {
      this.position = position;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      int count = channel.read(ByteBuffer.wrap(buffer, offset, length), position);
      position += Math.max(count, 0);
      return count;
    }
  }
}
