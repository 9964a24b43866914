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
  /**
   * Matches a line of {@code SHA256SUMS}: a hash and a file name. Servers write the hash in lower
   * case, but also accept upper case when they restore.
   */
  private static final Pattern LINE = Pattern.compile("([0-9a-fA-F]{64})  (\\S+)");

  private Sha256Sums() {}

  /**
   * Compares each hash that SHA256SUMS lists with the computed hash.
   *
   * @param content the content of SHA256SUMS
   * @param members the computed SHA-256 of each tar member by its name, in lower-case hexadecimal
   * @return a description of each line that is malformed or names a file that the archive lacks
   * @throws DamagedArchiveException if a hash differs, or meta.json or state.bin isn't listed
   */
  static List<String> verify(byte[] content, Map<String, String> members)
      throws DamagedArchiveException {
    Set<String> unlisted = new HashSet<>(List.of(ArchiveReader.META, ArchiveReader.STATE));
    List<String> unknown = new ArrayList<>();
    int number = 0;
    for (String line : new String(content, StandardCharsets.ISO_8859_1).lines().toList()) {
      number++;
      Matcher matcher = LINE.matcher(line);
      if (!matcher.matches() || !members.containsKey(matcher.group(2))) {
        unknown.add("SHA256SUMS line " + number);
        continue;
      }
      String name = matcher.group(2);
      String actual = members.getOrDefault(name, "");
      if (!actual.equalsIgnoreCase(matcher.group(1))) {
        throw new DamagedArchiveException(
            "its content doesn't match its checksum (the SHA-256 of %s is %s, but SHA256SUMS says %s)"
                .formatted(TarReader.printable(name), actual, matcher.group(1)));
      }
      unlisted.remove(name);
    }
    if (!unlisted.isEmpty()) {
      throw new DamagedArchiveException(
          "SHA256SUMS doesn't list " + String.join(" and ", unlisted));
    }
    return unknown;
  }
}
