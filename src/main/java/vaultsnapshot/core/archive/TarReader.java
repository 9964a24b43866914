package vaultsnapshot.core.archive;

import static vaultsnapshot.core.archive.TarHeader.BLOCK_BYTES;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the members of a snapshot's tar archive and computes their SHA-256.
 *
 * <p>A general tar library is too lenient, because verification must reject archives that Vault
 * wouldn't restore.
 */
final class TarReader {
  /**
   * The maximum size of the members that are read into memory. Vault and OpenBao refuse to restore
   * a snapshot if a member other than state.bin has 8 KiB or more ("possible truncation",
   * copyEOFOrN in archive.go of hashicorp/raft-snapshot).
   */
  private static final long MAX_SMALL_MEMBER_BYTES = (8 << 10) - 1;

  /** This limit bounds the memory for the members' names and hashes. */
  private static final int MAX_MEMBERS = 100;

  /** Tar writers fill their last record, by default 10 KiB, with zeros. */
  private static final long MAX_ZEROS_AFTER_END_BYTES = 64 << 10;

  /** Go's tar writer uses pax records for sizes of 8 GiB and more, and for long names. */
  private static final Pattern PAX_RECORD =
      Pattern.compile("\\G\\d+ ([^=\n]+)=([^\n]*)\n", Pattern.DOTALL);

  static final List<String> REQUIRED_MEMBERS =
      List.of(
          ArchiveReader.META_FILE,
          ArchiveReader.STATE_FILE,
          ArchiveReader.SUMS_FILE,
          ArchiveReader.SEALED_SUMS_FILE);

  private static final String END_MARKER = "the tar end marker";

  private final GzipReader gzip;
  private final Map<String, String> sha256ByMember = new LinkedHashMap<>();
  private Instant lastMemberTime = Instant.EPOCH;
  private boolean isAtStart = true;

  TarReader(GzipReader gzip) {
    this.gzip = gzip;
  }

  /**
   * Skips unknown members and opens the next known one, which must be {@code name}. Read it to its
   * end, then call {@link #finishMember}.
   */
  TarMemberReader open(String name) throws IOException {
    gzip.setCurrentPart(name);
    TarHeader header =
        readNextKnownHeader(name)
            .orElseThrow(() ->
                DamagedArchiveException.truncated(
                    "%s is missing, because the server stopped writing the snapshot. The server's log says why"
                        .formatted(name)));
    if (!header.name().equals(name)) {
      throw new DamagedArchiveException("expected " + name + ", got " + header.name());
    }
    if (header.type() != TarHeader.TYPE_REGULAR_FILE) {
      throw new DamagedArchiveException(name + " isn't a regular file");
    }
    lastMemberTime = header.time();
    return new TarMemberReader(gzip, header.sizeBytes());
  }

  /** Returns when the last opened member was written, rounded to seconds. */
  Instant lastMemberTime() {
    return lastMemberTime;
  }

  /** Reads the next known member, which must be {@code name}, into memory. */
  byte[] readSmallMember(String name) throws IOException {
    TarMemberReader member = open(name);
    byte[] bytes = readSmallMember(member, name);
    finishMember(member, name);
    return bytes;
  }

  /** Saves the member's hash and skips the zeros that fill its last block. */
  void finishMember(TarMemberReader member, String name) throws IOException {
    skipPadding(member, name);
    if (sha256ByMember.put(name, member.finishSha256()) != null) {
      throw new DamagedArchiveException("it contains the file '" + printableName(name) + "' twice");
    }
    if (sha256ByMember.size() > MAX_MEMBERS) {
      throw new DamagedArchiveException("it contains more than " + MAX_MEMBERS + " files");
    }
  }

  /** Reads the rest of the archive, which ends with at least two blocks of zeros. */
  void finish() throws IOException {
    gzip.setCurrentPart(END_MARKER);
    // This consumes the first zero block. All known members were read, so another is a duplicate.
    Optional<TarHeader> duplicate = readNextKnownHeader(END_MARKER);
    if (duplicate.isPresent()) {
      throw new DamagedArchiveException(
          "it contains the file '" + duplicate.get().name() + "' twice");
    }
    long zeroBytes = 0;
    do {
      if (!TarHeader.isAllZeros(readBlock())) {
        throw new DamagedArchiveException("unexpected data follows the end of its tar archive");
      }
      zeroBytes += BLOCK_BYTES;
    } while (!gzip.atEnd() && zeroBytes <= MAX_ZEROS_AFTER_END_BYTES);
    if (!gzip.atEnd()) {
      throw new DamagedArchiveException(
          "too much padding follows the end of its tar archive (more than %s zero bytes)"
              .formatted(MAX_ZEROS_AFTER_END_BYTES));
    }
  }

  Map<String, String> sha256ByMember() {
    return sha256ByMember;
  }

  List<String> describeUnknownMembers() {
    return sha256ByMember.keySet().stream()
        .filter(name -> !REQUIRED_MEMBERS.contains(name))
        .map(name -> "member " + printableName(name))
        .toList();
  }

  /** Shortens a member's name and replaces its unprintable characters, for use in messages. */
  static String printableName(String name) {
    String escapedName = name.replaceAll("[^\\x21-\\x7e]", "?");
    return escapedName.length() <= 40 ? escapedName : escapedName.substring(0, 40) + "...";
  }

  /** Skips unknown members. Returns nothing at the end of the archive. */
  private Optional<TarHeader> readNextKnownHeader(String nextPart) throws IOException {
    for (byte[] block = readBlock(); !TarHeader.isAllZeros(block); block = readBlock()) {
      TarHeader header = TarHeader.parse(block, nextPart);
      if (header.type() == TarHeader.TYPE_PAX) {
        TarMemberReader paxRecords = new TarMemberReader(gzip, header.sizeBytes());
        byte[] bytes = readSmallMember(paxRecords, "the pax header");
        skipPadding(paxRecords, "the pax header");
        header = withPaxRecords(TarHeader.parse(readBlock(), nextPart), bytes);
      }
      if (REQUIRED_MEMBERS.contains(header.name())) {
        return Optional.of(header);
      }
      TarMemberReader unknownMember = new TarMemberReader(gzip, header.sizeBytes());
      unknownMember.skip(unknownMember.remaining());
      finishMember(unknownMember, header.name());
    }
    return Optional.empty();
  }

  private static TarHeader withPaxRecords(TarHeader header, byte[] paxRecords)
      throws DamagedArchiveException {
    String name = header.name();
    long sizeBytes = header.sizeBytes();
    Matcher matcher = PAX_RECORD.matcher(new String(paxRecords, StandardCharsets.UTF_8));
    while (matcher.find()) {
      if (matcher.group(1).equals("path")) {
        name = matcher.group(2);
      } else if (matcher.group(1).equals("size")) {
        sizeBytes = parsePaxSize(matcher.group(2));
      }
    }
    return new TarHeader(name, header.type(), sizeBytes, header.time());
  }

  private static long parsePaxSize(String digits) throws DamagedArchiveException {
    if (!digits.matches("\\d{1,18}")) {
      throw new DamagedArchiveException(
          "its tar archive is corrupt (a file size in a pax header isn't a number)");
    }
    return Long.parseLong(digits);
  }

  private static byte[] readSmallMember(TarMemberReader member, String name) throws IOException {
    if (member.sizeBytes() > MAX_SMALL_MEMBER_BYTES) {
      throw new DamagedArchiveException(
          "part of the archive is too large to restore (%s has %d bytes, but Vault accepts at most %d)"
              .formatted(name, member.sizeBytes(), MAX_SMALL_MEMBER_BYTES));
    }
    return member.read((int) member.sizeBytes());
  }

  private void skipPadding(TarMemberReader member, String name) throws IOException {
    // The mask gives the distance from the size to the next multiple of the block size.
    byte[] padding = new byte[(int) (-member.sizeBytes() & (BLOCK_BYTES - 1))];
    gzip.readFully(padding);
    if (!TarHeader.isAllZeros(padding)) {
      throw new DamagedArchiveException("the padding after " + printableName(name) + " isn't zero");
    }
  }

  private byte[] readBlock() throws IOException {
    byte[] block = new byte[BLOCK_BYTES];
    int length = gzip.readUpTo(block);
    if (isAtStart) {
      isAtStart = false;
      requireTarArchive(new String(block, 0, length, StandardCharsets.ISO_8859_1));
    }
    if (length < BLOCK_BYTES) {
      throw gzip.endedEarlyError();
    }
    return block;
  }

  /**
   * Tells other content, such as a gateway's gzipped error page, from a snapshot that is cut off or
   * damaged. A tar header fills a block, and pads its fields with zeros.
   */
  private static void requireTarArchive(String firstBlock) throws DamagedArchiveException {
    boolean mayBeHeader = firstBlock.length() == BLOCK_BYTES && firstBlock.contains("\0");
    boolean startsLikeSnapshot =
        firstBlock.startsWith(ArchiveReader.META_FILE)
            || ArchiveReader.META_FILE.startsWith(firstBlock);
    if (!mayBeHeader && !startsLikeSnapshot) {
      throw new DamagedArchiveException(
          "it isn't a snapshot, but a gzip file without a tar archive"
              + GzipHeader.formatHint(firstBlock.charAt(0)));
    }
  }
}
