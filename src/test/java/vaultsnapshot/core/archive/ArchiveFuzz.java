package vaultsnapshot.core.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;
import okio.Buffer;
import vaultsnapshot.support.fuzz.FuzzTarget;
import vaultsnapshot.support.fuzz.Property;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.ArchiveBuilder.Member;

/**
 * Verifies archives in which one part has arbitrary bytes. Sizes and checksums fit, so that the
 * fuzzer also reaches the code that follows their checks.
 */
public final class ArchiveFuzz {
  private static final byte[] ARCHIVE = new ArchiveBuilder().build();
  private static final byte[] STATE = {3, 10, 1, 'k'};
  private static final String HASH_1 = "0123456789abcdef".repeat(4);
  private static final String HASH_2 = "fedcba9876543210".repeat(4);

  private ArchiveFuzz() {}

  /** Returns the targets by name. */
  public static Map<String, FuzzTarget> targets() {
    return Map.of(
        "archive",
        new FuzzTarget(
            40_000,
            VerifierProperties::check,
            List.of(
                ARCHIVE,
                new ArchiveBuilder().stored().build(),
                RealSnapshots.vault(),
                RealSnapshots.openBao())),
        "gzip-header",
        new FuzzTarget(
            1200,
            ArchiveFuzz::verifyGzipHeader,
            List.of(
                gzipHeader(0),
                gzipHeader(1 << 3 | 1 << 4, 'n', 0, 'c', 0),
                gzipHeader(1 << 2, 2, 0, 'x', 'y'),
                withChecksum(gzipHeader(1 << 1 | 1 << 3, 'n', 0)))),
        "members",
        MembersFuzz.target(),
        "tar-header",
        new FuzzTarget(513, ArchiveFuzz::parseTarHeader, tarHeaders()),
        "pax",
        FuzzTarget.ofTexts(
            512,
            input -> {
              Member pax = new Member("PaxHeaders/state.bin", 'x', input.length, input);
              verify(new ArchiveBuilder().changeMembers(all -> all.add(1, pax)));
            },
            "",
            "30 mtime=1795400546.123456789\n",
            "18 path=state.bin\n",
            "11 size=97\n",
            "11 size=97\n18 path=state.bin\n",
            "12 size=097\n",
            "12 path=meta\n",
            "21 GNU.sparse.major=1\n",
            "22 comment=a=b\nc d e f\n",
            "10 charset=\n"),
        "meta",
        FuzzTarget.ofTexts(
            1024,
            ArchiveFuzz::verifyMeta,
            "{\"Version\":1,\"ID\":\"bolt-snapshot\",\"Index\":135,\"Term\":3,\"Peers\":null,"
                + "\"Configuration\":{\"Servers\":[]},\"ConfigurationIndex\":40,\"Size\":@}\n",
            "{\"Version\":1,\"ID\":\"\",\"Index\":9223372036854775807,\"Term\":1,\"Size\":@}",
            "{\"Version\":1,\"ID\":\"\",\"Index\":1e3,\"Term\":1.0,\"Size\":@}",
            "{\"Version\":2,\"ID\":\"\",\"Index\":0,\"Term\":-1,\"Size\":\"@\"}"),
        "state",
        new FuzzTarget(
            4096,
            input -> verify(new ArchiveBuilder().state(input)),
            List.of(
                STATE,
                new byte[] {5, 10, 3, 'a', '/', 'b', 6, 10, 1, 'k', 18, 1, 'v'},
                new byte[] {7, 10, 5, 'a', '/', 'b', '/', 'c', 5, 10, 1, 'k', 24, 1},
                new byte[] {12, 10, 1, 'k', 25, 1, 2, 3, 4, 5, 6, 7, 8},
                new byte[] {8, 10, 1, 'k', 29, 1, 2, 3, 4},
                new byte[] {(byte) 0x83, 0, 10, 1, 'k'})),
        "sums",
        FuzzTarget.ofTexts(
            512,
            input -> {
              String text = new String(input, ISO_8859_1);
              verify(new ArchiveBuilder().sums(text.replace("\1", HASH_1).replace("\2", HASH_2)));
            },
            "\1  a\n\2  b\n",
            "\2  b\n\1  a\n",
            "\1  a\n",
            "\1 *a\n",
            ""));
  }

  private static Optional<VerifiedSnapshot> verify(ArchiveBuilder archive) throws IOException {
    return VerifierProperties.check(archive.stored().build());
  }

  private static void verifyGzipHeader(byte[] header) throws IOException {
    Buffer archive = new Buffer().write(header).write(ARCHIVE, 10, ARCHIVE.length - 10);
    VerifierProperties.check(archive.readByteArray());
  }

  private static byte[] gzipHeader(int flags, int... fields) {
    ByteArrayOutputStream header = new ByteArrayOutputStream();
    header.writeBytes(new byte[] {0x1f, (byte) 0x8b, 8, (byte) flags, 0, 0, 0, 0, 0, (byte) 0xff});
    Arrays.stream(fields).forEach(header::write);
    return header.toByteArray();
  }

  private static byte[] withChecksum(byte[] header) {
    CRC32 crc = new CRC32();
    crc.update(header);
    return new Buffer().write(header).writeShortLe((int) crc.getValue()).readByteArray();
  }

  /** If the first input byte is even, the checksum is corrected first. */
  private static void parseTarHeader(byte[] input) {
    byte[] block = Arrays.copyOfRange(Arrays.copyOf(input, 513), 1, 513);
    if (input.length > 0 && input[0] % 2 == 0) {
      ArchiveBuilder.withChecksum(block);
    }
    try {
      Property.holds(TarHeader.parse(block, "member").sizeBytes() >= 0, "the size isn't negative");
    } catch (DamagedArchiveException refused) {
      Property.holds(Property.message(refused).length() < 500, "the message is short");
    }
  }

  private static List<byte[]> tarHeaders() {
    byte[] good = ArchiveBuilder.header(Member.file("state.bin", new byte[97]));
    byte[] large = good.clone();
    System.arraycopy(new byte[] {(byte) 0x80, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0}, 0, large, 124, 12);
    byte[] gnu = good.clone();
    System.arraycopy("ustar  \0".getBytes(ISO_8859_1), 0, gnu, 257, 8);
    return List.of(
        new Buffer().writeByte(1).write(good).readByteArray(),
        new Buffer().writeByte(0).write(good).readByteArray(),
        new Buffer().writeByte(0).write(large).readByteArray(),
        new Buffer().writeByte(0).write(gnu).readByteArray());
  }

  /** {@code @} in the input stands for the size of state.bin. */
  private static void verifyMeta(byte[] input) throws IOException {
    String text = new String(input, UTF_8).replace("@", String.valueOf(STATE.length));
    Optional<VerifiedSnapshot> verified = verify(new ArchiveBuilder().state(STATE).meta(text));
    if (verified.isPresent()) {
      SnapshotMeta meta = verified.get().meta();
      Map<String, Object> json = JacksonJson.object(text);
      Property.same(meta.id(), json.getOrDefault("ID", ""), "ID");
      Property.same(meta.index(), number(json, "Index"), "Index");
      Property.same(meta.term(), number(json, "Term"), "Term");
      Property.same(meta.version(), number(json, "Version"), "Version");
      Property.holds(meta.index() > 0 && meta.term() > 0, "index and term are positive");
    }
  }

  private static long number(Map<String, Object> json, String name) {
    return json.get(name) instanceof JacksonJson.Digits(String text)
        ? new BigDecimal(text).longValueExact()
        : 0;
  }
}
