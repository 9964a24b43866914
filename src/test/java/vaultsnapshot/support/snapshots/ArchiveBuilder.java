package vaultsnapshot.support.snapshots;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import okio.ByteString;

/**
 * Builds snapshot archives. Sizes and checksums fit the content that you set, so each change causes
 * exactly one fault.
 */
public final class ArchiveBuilder {
  public static final String META = "meta.json";
  public static final String STATE = "state.bin";
  public static final String SUMS = "SHA256SUMS";
  public static final String SEALED = "SHA256SUMS.sealed";

  private static final int BLOCK = 512;

  private byte[] state = threeEntries();
  private Optional<String> meta = Optional.empty();
  private Optional<String> sums = Optional.empty();
  private byte[] sealed = "encrypted checksums".getBytes(StandardCharsets.UTF_8);
  private int level = Deflater.DEFAULT_COMPRESSION;
  private Consumer<List<Member>> changeMembers = members -> {};
  private UnaryOperator<byte[]> changeTar = tar -> tar;

  /** A tar member. Its header can declare a size that its content doesn't have. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Member(String name, char type, long declaredBytes, byte[] content) {
    public static Member file(String name, byte[] content) {
      return new Member(name, '0', content.length, content);
    }

    public Member ofType(char other) {
      return new Member(name, other, declaredBytes, content);
    }

    public Member declaring(long bytes) {
      return new Member(name, type, bytes, content);
    }
  }

  public ArchiveBuilder state(byte[] newState) {
    state = newState;
    return this;
  }

  public ArchiveBuilder meta(String newMeta) {
    meta = Optional.of(newMeta);
    return this;
  }

  public ArchiveBuilder sums(String newSums) {
    sums = Optional.of(newSums);
    return this;
  }

  public ArchiveBuilder sealed(byte[] newSealed) {
    sealed = newSealed;
    return this;
  }

  /** Doesn't compress the archive. OpenBao doesn't either, but Vault does. */
  public ArchiveBuilder stored() {
    level = Deflater.NO_COMPRESSION;
    return this;
  }

  public ArchiveBuilder changeMembers(Consumer<List<Member>> change) {
    changeMembers = change;
    return this;
  }

  public ArchiveBuilder changeTar(UnaryOperator<byte[]> change) {
    changeTar = change;
    return this;
  }

  /** Returns the content of a member, without the changes of {@link #changeMembers}. */
  public byte[] content(String name) {
    return members().stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow()
        .content();
  }

  public String text(String name) {
    return new String(content(name), StandardCharsets.UTF_8);
  }

  public byte[] build() {
    return gzip(tar(), level);
  }

  /** Returns the archive before compression. */
  byte[] tar() {
    List<Member> members = members();
    changeMembers.accept(members);
    ByteArrayOutputStream tar = new ByteArrayOutputStream();
    for (Member member : members) {
      tar.writeBytes(header(member));
      tar.writeBytes(member.content());
      tar.writeBytes(new byte[-member.content().length & (BLOCK - 1)]);
    }
    tar.writeBytes(new byte[2 * BLOCK]);
    return changeTar.apply(tar.toByteArray());
  }

  public static byte[] gzip(byte[] content, int compression) {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try (GZIPOutputStream gzip =
        new GZIPOutputStream(archive) {
          {
            def.setLevel(compression);
          }
        }) {
      gzip.write(content);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return archive.toByteArray();
  }

  public static byte[] gunzip(byte[] archive) {
    try (GZIPInputStream stream = new GZIPInputStream(new ByteArrayInputStream(archive))) {
      return stream.readAllBytes();
    } catch (IOException damaged) {
      throw new IllegalArgumentException("The gzip archive is damaged", damaged);
    }
  }

  public static byte[] header(Member member) {
    byte[] block = new byte[BLOCK];
    put(block, 0, member.name());
    put(block, 100, "0000600\0" + "0000000\0" + "0000000\0");
    put(block, 124, "%011o\0".formatted(member.declaredBytes()));
    put(block, 136, "%011o\0".formatted(1795400546));
    put(block, 156, String.valueOf(member.type()));
    put(block, 257, "ustar\00000");
    return withChecksum(block);
  }

  /** Writes the correct checksum into a tar header. */
  public static byte[] withChecksum(byte[] block) {
    put(block, 148, "        ");
    int sum = 0;
    for (int index = 0; index < BLOCK; index++) {
      sum += block[index] & 0xff;
    }
    put(block, 148, "%06o\0 ".formatted(sum));
    return block;
  }

  public static String sha256(byte[] content) {
    return ByteString.of(content).sha256().hex();
  }

  private List<Member> members() {
    String defaultMeta =
        "{\"Version\":1,\"ID\":\"bolt-snapshot\",\"Index\":135,\"Term\":3,\"Peers\":null,\"Configuration\":{\"Servers\":[]},\"ConfigurationIndex\":40,\"Size\":%d}\n"
            .formatted(state.length);
    byte[] metaBytes = meta.orElse(defaultMeta).getBytes(StandardCharsets.UTF_8);
    String defaultSums = sumLine(metaBytes, META) + sumLine(state, STATE);
    return new ArrayList<>(
        List.of(
            Member.file(META, metaBytes),
            Member.file(STATE, state),
            Member.file(SUMS, sums.orElse(defaultSums).getBytes(StandardCharsets.UTF_8)),
            Member.file(SEALED, sealed)));
  }

  private static byte[] threeEntries() {
    ByteArrayOutputStream entries = new ByteArrayOutputStream();
    for (int length : new int[] {40, 30, 24}) {
      entries.write(length);
      entries.writeBytes(new byte[length]);
    }
    return entries.toByteArray();
  }

  private static String sumLine(byte[] content, String name) {
    return sha256(content) + "  " + name + "\n";
  }

  private static void put(byte[] block, int offset, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    System.arraycopy(bytes, 0, block, offset, bytes.length);
  }
}
