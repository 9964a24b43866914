package vaultsnapshot.core.archive;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares the hashes in {@code SHA256SUMS}, one line for each member, with the computed ones. */
final class Sha256Sums {
  /** Servers write the hash in lower case, but also accept upper case when they restore. */
  private static final Pattern LINE_PATTERN = Pattern.compile("([0-9a-fA-F]{64})  (\\S+)");

  private Sha256Sums() {}

  /**
   * Throws if a hash differs, or if meta.json or state.bin isn't listed. Returns a description of
   * each line that is malformed or names a file that the archive lacks. The computed hashes must be
   * in lower-case hex.
   */
  static List<String> verify(byte[] content, Map<String, String> sha256ByMember)
      throws DamagedArchiveException {
    Set<String> unlisted =
        new HashSet<>(List.of(ArchiveReader.META_FILE, ArchiveReader.STATE_FILE));
    List<String> ignoredLines = new ArrayList<>();
    int lineNumber = 0;
    for (String line : new String(content, StandardCharsets.ISO_8859_1).lines().toList()) {
      lineNumber++;
      Matcher matcher = LINE_PATTERN.matcher(line);
      if (!matcher.matches() || !sha256ByMember.containsKey(matcher.group(2))) {
        ignoredLines.add("SHA256SUMS line " + lineNumber);
        continue;
      }
      String name = matcher.group(2);
      String actualSha256 = sha256ByMember.getOrDefault(name, "");
      if (!actualSha256.equalsIgnoreCase(matcher.group(1))) {
        throw new DamagedArchiveException(
            "its content doesn't match its checksum (the SHA-256 of %s is %s, but SHA256SUMS says %s)"
                .formatted(TarReader.printableName(name), actualSha256, matcher.group(1)));
      }
      unlisted.remove(name);
    }
    if (!unlisted.isEmpty()) {
      throw new DamagedArchiveException(
          "SHA256SUMS doesn't list " + String.join(" and ", unlisted));
    }
    return ignoredLines;
  }
}
