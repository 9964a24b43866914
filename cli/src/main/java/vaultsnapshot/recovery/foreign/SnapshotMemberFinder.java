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
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.foreign.FileFormat.Kind;

/**
 * Finds the snapshot in an archive, either as one member or unpacked into its four files. The
 * resulting diagnosis describes each nested format (a layer), and has a shell pipeline that
 * extracts the snapshot. Both are built from the inside out, so outer commands are prepended.
 */
final class SnapshotMemberFinder {
  private static final List<String> SNAPSHOT_FILES =
      List.of("meta.json", "state.bin", "SHA256SUMS", "SHA256SUMS.sealed");

  private static final int MAX_SUMS_BYTES = 8 << 10;

  /** Names that are safe for tar and unzip: no leading dash, wildcard, escape or path traversal. */
  private static final Pattern SAFE_MEMBER_NAME =
      Pattern.compile("(?!-|.*\\.\\./)[ -~&&[^*?\\[\\\\]]+");

  private final Examiner examiner;
  private Optional<FormatDiagnosis> bestDiagnosis = Optional.empty();
  private String bestMemberName = "";
  private boolean isBestTied;

  /** The number of archive members so far that could be a backup. */
  private int candidateCount;

  /** The SHA-256 hashes of an unpacked snapshot's files, from the first directory that has any. */
  private final Map<String, String> hashesByFileName = new HashMap<>();

  private String unpackedDirectory = "";
  private String sha256SumsText = "";

  @FunctionalInterface
  interface Examiner {
    FormatDiagnosis examine(InputStream content) throws IOException;
  }

  SnapshotMemberFinder(Examiner examiner) {
    this.examiner = examiner;
  }

  /** Once two members are snapshots, no further member can resolve the tie. */
  boolean needsMoreMembers() {
    boolean hasTwoSnapshots = isBestTied && bestDiagnosis.orElseThrow().kind() == Kind.SNAPSHOT;
    return !hasTwoSnapshots;
  }

  void examineMember(String name, InputStream content) throws IOException {
    int nameStart = name.lastIndexOf('/') + 1;
    if (SNAPSHOT_FILES.contains(name.substring(nameStart))) {
      hashUnpackedFile(name.substring(0, nameStart), name.substring(nameStart), content);
      return;
    }
    FormatDiagnosis diagnosis = examiner.examine(content);
    candidateCount += diagnosis.kind().compareTo(Kind.UNRELATED) > 0 ? 1 : 0;
    int order =
        diagnosis.kind().compareTo(bestDiagnosis.map(FormatDiagnosis::kind).orElse(Kind.UNRELATED));
    if (order > 0) {
      bestDiagnosis = Optional.of(diagnosis);
      bestMemberName = name;
      isBestTied = false;
    } else if (bestDiagnosis.isPresent() && (order == 0 || name.equals(bestMemberName))) {
      // A repeated name is a tie too, because extracting by name would print both members.
      isBestTied = true;
    }
  }

  private void hashUnpackedFile(String directory, String name, InputStream content)
      throws IOException {
    if (hashesByFileName.isEmpty()) {
      unpackedDirectory = directory;
    }
    if (unpackedDirectory.equals(directory)) {
      MessageDigest hash = Sha256.newDigest();
      byte[] firstBytes = content.readNBytes(MAX_SUMS_BYTES);
      hash.update(firstBytes);
      content.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), hash));
      // An empty file counts as missing, because a snapshot needs content in all four.
      if (firstBytes.length > 0) {
        hashesByFileName.put(name, HexFormat.of().formatHex(hash.digest()));
      }
      if (name.equals("SHA256SUMS")) {
        sha256SumsText = new String(firstBytes, StandardCharsets.UTF_8);
      }
    }
  }

  /**
   * Returns the diagnosis of the archive member that is most likely the backup.
   *
   * @param printCommand the shell command that prints one member, whose name is appended
   * @param unpackCommand the shell command that unpacks everything, into an appended directory
   * @param newDirectory an unused name for that directory
   */
  FormatDiagnosis diagnoseBestMember(
      String printCommand, String unpackCommand, String newDirectory) {
    if (hasIntactUnpackedSnapshot()) {
      return diagnoseUnpackedSnapshot(unpackCommand, newDirectory);
    }
    if (bestDiagnosis.isEmpty()) {
      return hashesByFileName.containsKey("state.bin")
          ? FormatDiagnosis.ofAdvice(
              "an incomplete or modified snapshot: state.bin is there, but another file is missing or a checksum doesn't match",
              Kind.UNUSABLE,
              FileFormat.WHOLE_SNAPSHOT_ADVICE)
          : FormatDiagnosis.ofAdvice(
              "nothing that looks like a snapshot",
              Kind.UNRELATED,
              "Check that this is the right file.");
    }
    // If several members could be the backup, suggest a command only if exactly one is a verified
    // snapshot. Any other choice is a guess: an xz file, for example, can be a log.
    boolean hasOtherCandidates = candidateCount > 1 || hashesByFileName.containsKey("state.bin");
    boolean isAmbiguous =
        isBestTied || (hasOtherCandidates && bestDiagnosis.get().kind() != Kind.SNAPSHOT);
    FormatDiagnosis diagnosis =
        bestDiagnosis
            .get()
            .withDetail(isAmbiguous ? bestMemberName + ", among others" : bestMemberName);
    return isAmbiguous || !SAFE_MEMBER_NAME.matcher(bestMemberName).matches()
        ? diagnosis.withManualUnpacking()
        : diagnosis.prependCommands(printCommand + " " + TerminalText.shellQuote(bestMemberName));
  }

  private FormatDiagnosis diagnoseUnpackedSnapshot(String unpackCommand, String newDirectory) {
    FormatDiagnosis diagnosis = FormatDiagnosis.SNAPSHOT.withDetail("as its four files");
    if (!SAFE_MEMBER_NAME.matcher(unpackedDirectory + "state.bin").matches()) {
      String description = diagnosis.layerDescriptions().getFirst();
      return FormatDiagnosis.ofAdvice(description, Kind.SNAPSHOT, FileFormat.WHOLE_SNAPSHOT_ADVICE);
    }

    String directory = TerminalText.shellQuote(newDirectory + "/" + unpackedDirectory);
    // Without COPYFILE_DISABLE, tar on macOS adds metadata files, which Vault rejects.
    String repackCommand =
        "(mkdir %1$s && %2$s %1$s && COPYFILE_DISABLE=1 tar -cf - -C %3$s %4$s)"
            .formatted(newDirectory, unpackCommand, directory, String.join(" ", SNAPSHOT_FILES));
    return diagnosis.prependCommands(repackCommand, "gzip");
  }

  private boolean hasIntactUnpackedSnapshot() {
    return hashesByFileName.size() == SNAPSHOT_FILES.size()
        && Set.copyOf(sha256SumsText.lines().toList())
            .equals(
                Set.of(
                    hashesByFileName.get("meta.json") + "  meta.json",
                    hashesByFileName.get("state.bin") + "  state.bin"));
  }
}
