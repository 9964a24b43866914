package vaultsnapshot.core.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.snapshots.ArchiveBuilder;
import vaultsnapshot.support.snapshots.ArchiveBuilder.Member;
import vaultsnapshot.support.snapshots.Verification;

final class GoodArchivesTest {
  private static final Member EXTRA = Member.file("extra.bin", "new in this Vault".getBytes(UTF_8));

  @ParameterizedTest
  @ValueSource(ints = {1, 511, 4096, 1 << 20})
  void realSnapshotsAreAccepted(int chunkBytes) throws IOException {
    VerifiedSnapshot vault = Verification.of(RealSnapshots.vault(), chunkBytes);

    assertThat(vault.sizeBytes()).isEqualTo(RealSnapshots.vault().length);
    assertThat(vault.sha256()).isEqualTo(ArchiveBuilder.sha256(RealSnapshots.vault()));
    assertThat(vault.meta())
        .isEqualTo(
            new SnapshotMeta(
                1,
                "bolt-snapshot",
                135,
                3,
                46301,
                Set.of("127.0.0.1:18601", "127.0.0.1:18611", "127.0.0.1:18621")));
    assertThat(vault.unknownContent()).isEmpty();
    assertThat(Verification.of(RealSnapshots.openBao(), chunkBytes).entryCount()).isEqualTo(27);
  }

  /** For members of 8 GiB and more, Go's tar writer uses a pax header. The usual header says 0. */
  @Test
  void paxHeaderSetsTheSize() throws IOException {
    byte[] state = new ArchiveBuilder().content(ArchiveBuilder.STATE);
    byte[] records = "%d size=%d\n".formatted(11, state.length).getBytes(UTF_8);
    byte[] archive =
        new ArchiveBuilder()
            .changeMembers(all -> {
              all.set(1, all.get(1).declaring(0));
              all.add(1, Member.file("PaxHeaders.0/state.bin", records).ofType('x'));
            })
            .build();

    assertThat(Verification.of(archive).entryCount()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void unknownMemberIsAcceptedAtEveryPosition(int position) throws IOException {
    byte[] archive = new ArchiveBuilder().changeMembers(all -> all.add(position, EXTRA)).build();

    assertThat(Verification.of(archive).unknownContent()).containsExactly("member extra.bin");
  }

  @Test
  void hashOfUnknownMemberIsChecked() throws IOException {
    String right = sums() + ArchiveBuilder.sha256(EXTRA.content()) + "  extra.bin\n";
    String wrong = sums() + "0".repeat(64) + "  extra.bin\n";

    assertThat(Verification.of(withExtraMember(right)).unknownContent())
        .containsExactly("member extra.bin");
    assertThatThrownBy(() -> Verification.of(withExtraMember(wrong)))
        .isInstanceOf(DamagedArchiveException.class)
        .hasMessageContaining("the SHA-256 of extra.bin is");
  }

  @Test
  void unknownLinesAndVersionAreAccepted() throws IOException {
    ArchiveBuilder builder = new ArchiveBuilder();
    String meta = builder.text(ArchiveBuilder.META).replace("\"Version\":1", "\"Version\":2");
    String sums = new ArchiveBuilder().meta(meta).text(ArchiveBuilder.SUMS);

    assertThat(
            Verification.of(builder.meta(meta).sums(sums + "# SHA-512 follows\n").build())
                .unknownContent())
        .containsExactly("SHA256SUMS line 3", "meta.json Version 2");
  }

  @Test
  void unknownContentIsLimited() throws IOException {
    assertThat(Verification.of(withTinyMembers(90)).unknownContent()).hasSize(20);
    assertThatThrownBy(() -> Verification.of(withTinyMembers(10_000)))
        .isInstanceOf(DamagedArchiveException.class)
        .hasMessageContaining("contains more than 100 files");
  }

  private static byte[] withTinyMembers(int count) {
    return new ArchiveBuilder()
        .changeMembers(all ->
            IntStream.range(0, count).forEach(i -> all.add(Member.file("tiny" + i, new byte[1]))))
        .build();
  }

  private static byte[] withExtraMember(String sums) {
    return new ArchiveBuilder().sums(sums).changeMembers(all -> all.add(EXTRA)).build();
  }

  private static String sums() {
    return new ArchiveBuilder().text(ArchiveBuilder.SUMS);
  }
}
