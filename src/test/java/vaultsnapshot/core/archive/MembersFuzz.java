package vaultsnapshot.core.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Deflater;
import vaultsnapshot.support.fuzz.FuzzTarget;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.ArchiveBuilder.Member;

/**
 * Verifies archives with any tar members in any order. The checksums are correct, so that the
 * fuzzer also reaches the code that follows the checks.
 *
 * <p>The input is a list of steps. Each begins with a byte: its low three bits select the member,
 * and each other bit replaces one of the member's properties with a value that follows.
 */
final class MembersFuzz {
  private static final int OTHER_CONTENT = 1 << 3;
  private static final int OTHER_SIZE = 1 << 4;
  private static final int OTHER_TYPE = 1 << 5;
  private static final int OTHER_NAME = 1 << 6;
  private static final int OTHER_PADDING = 1 << 7;

  private MembersFuzz() {}

  static FuzzTarget target() {
    return new FuzzTarget(
        1024,
        MembersFuzz::run,
        List.of(
            new byte[] {0, 1, 2, 3, 6, 6},
            new byte[] {4, 0, 4, 1, 2, 3, 6, 6, 6, 6},
            new byte[] {0, OTHER_CONTENT | 1, 0, 5, 4, 10, 2, 'a', 'b', 2, 3, 6, 6},
            new byte[] {0, OTHER_SIZE | 1, 1, OTHER_TYPE | 2, '5', OTHER_NAME | 3, 1, 'x', 6, 6},
            new byte[] {(byte) OTHER_PADDING, 1, 1, 2, 3, 5, 2, 'a', 'b', 6, 6}));
  }

  private static void run(byte[] input) throws IOException {
    ByteArrayInputStream steps = new ByteArrayInputStream(input);
    Tar tar = new Tar();
    while (steps.available() > 0) {
      tar.add(next(steps), steps);
    }
    VerifierProperties.check(ArchiveBuilder.gzip(tar.bytes.toByteArray(), Deflater.BEST_SPEED));
  }

  /** Returns the next byte, or 0 after the end. */
  private static int next(InputStream input) throws IOException {
    return Math.max(input.read(), 0);
  }

  /** Builds a tar archive. SHA256SUMS fits the members that were added before. */
  private static final class Tar {
    private static final byte[] STATE =
        new byte[] {14, 10, 12, 'c', 'o', 'r', 'e', '/', 'k', 'e', 'y', 'r', 'i', 'n', 'g'};

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private byte[] meta = meta(STATE.length);
    private byte[] state = STATE;

    void add(int step, InputStream input) throws IOException {
      switch (step & 7) {
        case 0 -> meta = add(step, input, Member.file(ArchiveBuilder.META, meta));
        case 1 -> state = add(step, input, Member.file(ArchiveBuilder.STATE, state));
        case 2 -> add(step, input, Member.file(ArchiveBuilder.SUMS, sums()));
        case 3 -> add(step, input, Member.file(ArchiveBuilder.SEALED, new byte[] {'s'}));
        case 4 -> add(step, input, new Member("PaxHeaders", 'x', 0, new byte[0]));
        case 5 -> bytes.writeBytes(block(input.readNBytes(next(input))));
        case 6 -> bytes.writeBytes(new byte[512]);
        default -> add(step, input, Member.file("other", new byte[] {'o'}));
      }
    }

    private byte[] add(int step, InputStream input, Member member) throws IOException {
      byte[] content =
          has(step, OTHER_CONTENT)
              ? input.readNBytes(next(input) << 8 | next(input))
              : member.content();
      int difference = has(step, OTHER_SIZE) ? next(input) - 128 : 0;
      char type = has(step, OTHER_TYPE) ? (char) next(input) : member.type();
      String name =
          has(step, OTHER_NAME)
              ? new String(input.readNBytes(next(input) % 100), ISO_8859_1)
              : member.name();
      int padding = has(step, OTHER_PADDING) ? next(input) : 0;
      long declared = Math.max(0, content.length + difference);
      bytes.writeBytes(ArchiveBuilder.header(new Member(name, type, declared, content)));
      bytes.writeBytes(content);
      byte[] filling = new byte[-content.length & 511];
      Arrays.fill(filling, (byte) padding);
      bytes.writeBytes(filling);
      return content;
    }

    private byte[] sums() {
      String sums =
          ArchiveBuilder.sha256(meta)
              + "  meta.json\n"
              + ArchiveBuilder.sha256(state)
              + "  state.bin\n";
      return sums.getBytes(UTF_8);
    }

    private static byte[] meta(int stateBytes) {
      return "{\"Version\":1,\"ID\":\"i\",\"Index\":5,\"Term\":1,\"Size\":%d}"
          .formatted(stateBytes)
          .getBytes(UTF_8);
    }

    private static byte[] block(byte[] content) {
      return ArchiveBuilder.withChecksum(Arrays.copyOf(content, 512));
    }

    private static boolean has(int step, int flag) {
      return (step & flag) != 0;
    }
  }
}
