package vaultsnapshot.programs.drill;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.support.servers.InstalledTools;

/**
 * The commands of docs/restore.md.
 *
 * @param sections heading to its {@code sh} blocks
 */
record RestorePage(Map<String, List<String>> sections) {
  private static final Pattern PART =
      Pattern.compile("(?ms)^## ([^\\n]+)$|^( *)```sh\\n(.*?)^ *```$");

  static RestorePage read() {
    try {
      String text =
          Files.readString(InstalledTools.projectFolder().resolve("docs").resolve("restore.md"));
      Map<String, List<String>> sections = new LinkedHashMap<>();
      List<String> blocks = new ArrayList<>();
      Matcher parts = PART.matcher(text);
      while (parts.find()) {
        if (parts.group(1) != null) {
          blocks = new ArrayList<>();
          sections.put(parts.group(1), blocks);
        } else {
          blocks.add(parts.group(3).replaceAll("(?m)^" + parts.group(2), ""));
        }
      }
      return new RestorePage(sections);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  List<String> section(String heading) {
    return sections.get(heading);
  }
}
