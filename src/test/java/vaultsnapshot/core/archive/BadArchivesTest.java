package vaultsnapshot.core.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static vaultsnapshot.support.snapshots.ArchiveBuilder.META;
import static vaultsnapshot.support.snapshots.ArchiveBuilder.SEALED;
import static vaultsnapshot.support.snapshots.ArchiveBuilder.STATE;
import static vaultsnapshot.support.snapshots.ArchiveBuilder.SUMS;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.ArchiveBuilder.Member;
import vaultsnapshot.support.snapshots.OtherToolsFiles;
import vaultsnapshot.support.snapshots.Verification;

final class BadArchivesTest {
  private static final byte[] SNAPSHOT = RealSnapshots.vault();
  private static final ArchiveBuilder INTACT = new ArchiveBuilder();

  @ParameterizedTest(name = "{0}")
  @MethodSource({"streams", "members", "contents"})
  void badArchiveIsRefused(String fault, byte[] archive, String reason) {
    for (int chunkBytes : new int[] {1000, Math.max(archive.length, 1)}) {
      assertThatThrownBy(() -> Verification.of(archive, chunkBytes))
          .isInstanceOf(DamagedArchiveException.class)
          .hasMessageContaining(reason);
    }
  }

  private static byte[] gzip(String text) {
    return OtherToolsFiles.gzip(text.getBytes(UTF_8));
  }

  static Stream<Arguments> streams() {
    return Stream.of(
        arguments("empty response", new byte[0], "it is empty"),
        arguments(
            "JSON",
            "{\"errors\":[]}".getBytes(UTF_8),
            "the bytes 7b 22 instead of 1f 8b). It looks like JSON"),
        arguments(
            "HTML",
            "<html>".getBytes(UTF_8),
            "the bytes 3c 68 instead of 1f 8b). It looks like HTML"),
        arguments("short gzipped page", gzip("<html>"), "it isn't a snapshot"),
        arguments("long gzipped page", gzip("<p>502</p>".repeat(99)), "it isn't a snapshot"),
        arguments(
            "truncated content", Arrays.copyOf(SNAPSHOT, 5000), "after 5000 bytes, in state.bin"),
        arguments("missing gzip trailer", truncate(8), "in the gzip trailer"),
        arguments("truncated gzip trailer", truncate(1), "in the gzip trailer"),
        arguments("wrong CRC-32", flip(8), "the CRC-32 of its content is"),
        arguments("wrong size in the trailer", flip(4), "the size of its content is"),
        arguments(
            "trailing byte",
            join(SNAPSHOT, new byte[1]),
            "extract with 'head -c %d'".formatted(SNAPSHOT.length)),
        arguments("two archives", join(SNAPSHOT, SNAPSHOT), "it has trailing data"));
  }

  static Stream<Arguments> members() {
    return Stream.of(
        changed("meta.json missing", List::removeFirst, "expected meta.json, got state.bin"),
        changed("state.bin missing", all -> all.remove(1), "expected state.bin, got SHA256SUMS"),
        changed("SHA256SUMS missing", all -> all.remove(2), "got SHA256SUMS.sealed"),
        changed("sealed sums missing", List::removeLast, "SHA256SUMS.sealed is missing"),
        changed("meta.json twice", all -> all.addFirst(all.getFirst()), "got meta.json"),
        changed(
            "state.bin twice", all -> all.add(all.get(1)), "contains the file 'state.bin' twice"),
        changed(
            "unknown member twice",
            all -> all.addAll(List.of(file("extra"), file("extra"))),
            "contains the file 'extra' twice"),
        changed(
            "link instead of state.bin",
            all -> all.set(1, all.get(1).ofType('2')),
            "state.bin isn't a regular file"),
        changed(
            "sealed sums too large for a restore",
            all -> all.set(3, Member.file(SEALED, new byte[8192])),
            "accepts at most 8191"));
  }

  static Stream<Arguments> contents() {
    String zeros = "0".repeat(64);
    String metaSum = INTACT.text(SUMS).lines().findFirst().orElseThrow() + "\n";
    return Stream.of(
        built(
            "empty sealed sums",
            new ArchiveBuilder().sealed(new byte[0]),
            "SHA256SUMS.sealed is empty"),
        built("no sums", new ArchiveBuilder().sums(""), "SHA256SUMS doesn't list"),
        built("no sum of state.bin", new ArchiveBuilder().sums(metaSum), "doesn't list state.bin"),
        built(
            "wrong sum of state.bin",
            new ArchiveBuilder().sums(metaSum + zeros + "  state.bin\n"),
            "but SHA256SUMS says 000"),
        built(
            "wrong sum of meta.json",
            new ArchiveBuilder().sums(INTACT.text(SUMS).replace(metaSum, zeros + "  meta.json\n")),
            "the SHA-256 of meta.json is"),
        built("meta.json isn't JSON", new ArchiveBuilder().meta("Index: 5"), "isn't a JSON object"),
        built(
            "no index",
            new ArchiveBuilder().meta(INTACT.text(META).replace("\"Index\"", "\"Other\"")),
            "Index in meta.json isn't a positive integer"),
        built(
            "wrong size of state.bin",
            new ArchiveBuilder().meta(INTACT.text(META)).state(new byte[] {1, 2}),
            "state.bin has 2 bytes, but meta.json says 97"),
        built(
            "truncated entry",
            new ArchiveBuilder().state(Arrays.copyOf(INTACT.content(STATE), 20)),
            "entry 0 of state.bin has an invalid length"),
        built(
            "missing tar end", tar(tar -> Arrays.copyOf(tar, tar.length - 512)), "tar end marker"),
        built(
            "wrong tar checksum",
            tar(tar -> {
              tar[0]++;
              return tar;
            }),
            "has a wrong checksum"),
        built(
            "too many zeros",
            tar(tar -> Arrays.copyOf(tar, tar.length + (1 << 20))),
            "more than 65536 zero bytes"));
  }

  private static ArchiveBuilder tar(UnaryOperator<byte[]> change) {
    return new ArchiveBuilder().changeTar(change);
  }

  private static Arguments built(String fault, ArchiveBuilder builder, String reason) {
    return arguments(fault, builder.build(), reason);
  }

  private static Arguments changed(String fault, Consumer<List<Member>> change, String reason) {
    return built(fault, new ArchiveBuilder().changeMembers(change), reason);
  }

  private static Member file(String name) {
    return Member.file(name, new byte[1]);
  }

  private static byte[] truncate(int bytes) {
    return Arrays.copyOf(SNAPSHOT, SNAPSHOT.length - bytes);
  }

  private static byte[] flip(int bytesBeforeEnd) {
    byte[] archive = SNAPSHOT.clone();
    archive[archive.length - bytesBeforeEnd] ^= 1;
    return archive;
  }

  private static byte[] join(byte[] first, byte[] second) {
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    joined.writeBytes(first);
    joined.writeBytes(second);
    return joined.toByteArray();
  }
}
