package vaultsnapshot.recovery.foreign;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.foreign.Format.Kind;

/**
 * Finds the snapshot among the files of an archive. The archive can also contain an unpacked
 * snapshot's four files.
 */
final class SnapshotMemberFinder {
  private static final List<String> SNAPSHOT_MEMBERS =
      List.of("meta.json", "state.bin", "SHA256SUMS", "SHA256SUMS.sealed");

  private static final int MAX_SUMS_BYTES = 8 << 10;

  /**
   * Matches names that are safe to pass to tar and unzip: without a leading dash, wildcards,
   * escapes or path traversal.
   */
  private static final Pattern PLAIN_NAME = Pattern.compile("(?!-|.*\\.\\./)[ -~&&[^*?\\[\\\\]]+");

  private final Examiner examiner;
  private Optional<Diagnosis> best = Optional.empty();
  private String bestName = "";
  private boolean isBestTied;

  /** The number of archive members so far that could be a backup. */
  private int candidates;

  /**
   * The SHA-256 hashes of an unpacked snapshot's files, such as {@code state.bin}, by file name.
   * Only the first directory with such files counts.
   */
  private final Map<String, String> hashes = new HashMap<>();

  private String folder = "";
  private String sums = "";

  @FunctionalInterface
  interface Examiner {
    Diagnosis examine(InputStream content) throws IOException;
  }

  SnapshotMemberFinder(Examiner examiner) {
    this.examiner = examiner;
  }

  boolean wantsMore() {
    return !isBestTied || best.orElseThrow().kind() != Kind.SNAPSHOT;
  }

  void add(String name, InputStream content) throws IOException {
    int slash = name.lastIndexOf('/') + 1;
    if (SNAPSHOT_MEMBERS.contains(name.substring(slash))) {
      hashUnpackedFile(name.substring(0, slash), name.substring(slash), content);
      return;
    }
    Diagnosis found = examiner.examine(content);
    candidates += found.kind().compareTo(Kind.OTHER) > 0 ? 1 : 0;
    int order = found.kind().compareTo(best.map(Diagnosis::kind).orElse(Kind.OTHER));
    if (order > 0) {
      best = Optional.of(found);
      bestName = name;
      isBestTied = false;
    } else if (best.isPresent() && (order == 0 || name.equals(bestName))) {
      isBestTied = true;
    }
  }

  private void hashUnpackedFile(String itsFolder, String name, InputStream content)
      throws IOException {
    if (hashes.isEmpty()) {
      folder = itsFolder;
    }
    if (folder.equals(itsFolder)) {
      MessageDigest hash = Sha256.newDigest();
      byte[] start = content.readNBytes(MAX_SUMS_BYTES);
      hash.update(start);
      content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), hash));
      if (start.length > 0) {
        hashes.put(name, HexFormat.of().formatHex(hash.digest()));
      }
      sums = name.equals("SHA256SUMS") ? new String(start, StandardCharsets.UTF_8) : sums;
    }
  }

  /**
   * Returns the diagnosis of the archive member that is most likely the backup.
   *
   * @param printOne the shell command that writes one member to stdout, to which the member's name
   *     is appended
   * @param unpackAll the shell command that unpacks the whole archive, to which the target
   *     directory is appended
   * @param newFolder an unused name for that directory
   */
  Diagnosis choose(String printOne, String unpackAll, String newFolder) {
    if (hasIntactUnpackedSnapshot()) {
      Diagnosis files = Diagnosis.SNAPSHOT.withDetail("as its four files");
      // Without COPYFILE_DISABLE, tar on macOS adds metadata files, which Vault rejects.
      return PLAIN_NAME.matcher(folder + "x").matches()
          ? files.withLeadingCommands(
              "(mkdir %1$s && %2$s %1$s && COPYFILE_DISABLE=1 tar -cf - -C %3$s %4$s)"
                  .formatted(
                      newFolder,
                      unpackAll,
                      Printable.shellWord(newFolder + "/" + folder),
                      String.join(" ", SNAPSHOT_MEMBERS)),
              "gzip")
          : Diagnosis.withoutCommand(
              files.layers().getFirst(), Kind.SNAPSHOT, Format.WHOLE_SNAPSHOT_ADVICE);
    }
    if (best.isEmpty()) {
      return hashes.containsKey("state.bin")
          ? Diagnosis.withoutCommand(
              "an incomplete or modified snapshot: state.bin is there, but another file is missing or a checksum doesn't match",
              Kind.UNUSABLE,
              Format.WHOLE_SNAPSHOT_ADVICE)
          : Diagnosis.withoutCommand(
              "nothing that looks like a snapshot",
              Kind.OTHER,
              "Check that this is the right file.");
    }
    // If several members could be the backup, suggest a command only if exactly one is a verified
    // snapshot. Any other choice is a guess: an xz file, for example, can be a log.
    boolean hasOthers = candidates > 1 || hashes.containsKey("state.bin");
    boolean isUnsure = isBestTied || (hasOthers && best.get().kind() != Kind.SNAPSHOT);
    Diagnosis found = best.get().withDetail(isUnsure ? bestName + ", among others" : bestName);
    return isUnsure || !PLAIN_NAME.matcher(bestName).matches()
        ? found.withManualUnpacking()
        : found.withLeadingCommands(printOne + " " + Printable.shellWord(bestName));
  }

  private boolean hasIntactUnpackedSnapshot() {
    return hashes.size() == SNAPSHOT_MEMBERS.size()
        && Set.copyOf(sums.lines().toList())
            .equals(
                Set.of(
                    hashes.get("meta.json") + "  meta.json",
                    hashes.get("state.bin") + "  state.bin"));
  }
}
