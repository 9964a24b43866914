package vaultsnapshot.programs.drill;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.support.manual.Page;

/**
 * Collects the commands that a reader meets who follows the runbooks' links. The order comes from
 * the pages, and a test only says which links apply to its incident.
 *
 * <p>A link whose text has "step 4" or "steps 1 to 8" leads only to those steps. Paths are relative
 * to {@code docs}.
 */
final class Runbooks {
  static final String ATTACK = "outage/attack.md#steps";
  static final String REPLACE_KEYS = "outage/replace-keys.md#steps";
  static final String REPLACE_CREDENTIALS = "outage/attack.md#replace-every-credential";
  static final String SPARE_KEY = "setup/spare-key.md#create-and-test-the-key";
  static final String DESTROY_SECRET_IDS = "setup/login.md#destroy-all-secret-ids";

  private static final Pattern INSTRUCTION =
      Pattern.compile(
          "(?ms)(?<block>^ *```sh\\n.*?```$)"
              + "|`(?<inline>(\\./)?vault-snapshot backup[^`]*)`"
              + "|\\[(?<label>[^\\[\\]]+)]\\((?<file>[^)#]*)#?(?<anchor>[^)]*)\\)");
  private static final Pattern RANGE = Pattern.compile("steps? (\\d+)(?: (?:to|and) (\\d+))?");

  private final Set<String> applicable;

  /** The sections that the reader has begun and not finished, to which a link only refers back. */
  private final List<String> open = new ArrayList<>();

  Runbooks(Set<String> applicable) {
    this.applicable = applicable;
  }

  List<String> section(String target) throws IOException {
    return commandsIn(target, text(target));
  }

  /** Returns the commands of these steps, which are numbered headings or else list items. */
  List<String> steps(String target, int first, int last) throws IOException {
    String text = text(target);
    String prefix = text.contains("\n### 1. ") ? "### " : "";
    List<String> steps = List.of(text.split("(?m)^(?=" + prefix + "\\d+\\. )", -1));
    return commandsIn(target, String.join("", steps.subList(first, last + 1)));
  }

  /** Returns the commands of a part of the section at {@code target}. */
  private List<String> commandsIn(String target, String text) throws IOException {
    open.add(target);
    List<String> commands = new ArrayList<>();
    for (MatchResult found : INSTRUCTION.matcher(text).results().toList()) {
      if (found.group("block") != null) {
        commands.add(new Page(found.group()).commands());
      } else if (found.group("inline") != null) {
        commands.add(found.group("inline"));
      } else {
        commands.addAll(follow(resolve(target, found), found.group("label")));
      }
    }
    open.removeLast();
    return commands;
  }

  private List<String> follow(String target, String label) throws IOException {
    if (!applicable.contains(target) || open.contains(target)) {
      return List.of();
    }
    Matcher range = RANGE.matcher(label);
    if (range.find()) {
      int first = Integer.parseInt(range.group(1));
      return steps(
          target, first, range.group(2) == null ? first : Integer.parseInt(range.group(2)));
    }
    return target.equals(DESTROY_SECRET_IDS) ? List.of(destroySecretIds()) : section(target);
  }

  private static String destroySecretIds() throws IOException {
    Page section = new Page(text(DESTROY_SECRET_IDS));
    return "for accessor in $(%s | tail -n +3); do %s; done"
        .formatted(
            section.inlineCode("vault list"),
            section.inlineCode("vault write").replace("ACCESSOR", "$accessor"));
  }

  /** Returns a link's target. A link to a whole page, or to one step, leads to "Steps". */
  private static String resolve(String source, MatchResult link) {
    Path page = Path.of(source.replaceFirst("#.*", ""));
    String file = link.group("file");
    String anchor = link.group("anchor");
    return (file.isEmpty() ? page : page.resolveSibling(file).normalize())
        + "#"
        + (anchor.isEmpty() || anchor.matches("\\d+-.*") ? "steps" : anchor);
  }

  static String text(String target) throws IOException {
    return Stream.of(page(target).text().split("(?m)^#+ (?!\\d+\\. )", -1))
        .filter(section -> target.endsWith("#" + anchor(section)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("No section " + target));
  }

  private static String anchor(String section) {
    String heading = section.lines().findFirst().orElse("");
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  private static Page page(String target) throws IOException {
    return Page.read("docs/" + target.replaceFirst("#.*", ""));
  }
}
