package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.revert.RevertSelection;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.files.TextFile;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/** Reads the file of {@code --paths}, which has output lines of {@code diff} or plain paths. */
public final class PathsFile {
  private static final int MAX_LINES = 1_000_000;

  /**
   * Matches the invisible characters at both ends of a line. The lookbehind keeps the search from
   * starting over at each of many spaces, which would take quadratic time.
   */
  private static final Pattern MARGINS =
      Pattern.compile("^[\\h\\uFEFF\\u200B]+|(?<![\\h\\u001A\\u200B])[\\h\\u001A\\u200B]++$");

  /**
   * Matches the -, ~ or + at the start of a line of {@code diff}. Dashes count as -, because word
   * processors and chat programs turn a hyphen into a dash.
   */
  private static final Pattern SIGN = Pattern.compile("([-~+\\u2013\\u2014\\u2212])\\h+");

  /**
   * Matches a path and the rest of its line. The path can be quoted as {@link
   * TerminalText#shellQuote} quotes it, in double quotes, or unquoted.
   */
  private static final Pattern PATH =
      Pattern.compile(
          "(?:'(?<single>[^']+)'|\\$'(?<escaped>[^']+)'|\"(?<double>[^\"]+)\"|(?<plain>[^\\h'\"\\u2018\\u201c$][^\\h]*))(?<rest>\\h.*)?");

  /** Two spaces or a tab start the next column. One space may be part of the path. */
  private static final Pattern NEXT_COLUMN = Pattern.compile("(\\h\\h|\\t).*");

  /** Matches one space, followed by {@code # comment}, {@code [pause]} or {@code ...}. */
  private static final Pattern TRAILING_MARKER =
      Pattern.compile("\\h(#.*|(\\[pause]|\\.\\.\\.)(\\h.*)?)");

  private static final String PLUS_SIGN_ADVICE =
      "In the output of 'diff', + means added. If the lines came from a plan, change + to -";

  private PathsFile() {}

  /**
   * The paths in a file, and the number of lines that were skipped because they start with +. The
   * {@code revertPaths} are those that an earlier {@code recover} or {@code undo} wrote into the
   * file, so that it can be reverted. They aren't typos if they match no change.
   */
  public record PathFileContent(
      List<RequestedPath> paths,
      Set<String> revertPaths,
      boolean hasOnlyRevertPaths,
      long addedLineCount) {
    public static final PathFileContent NONE = new PathFileContent(List.of(), Set.of(), false, 0);

    public List<Hint> ignoredLineHints() {
      return addedLineCount == 0
          ? List.of()
          : List.of(
              Hint.general(
                  "Ignored %s with + in the --paths file. %s."
                      .formatted(Amounts.pluralize(addedLineCount, "line"), PLUS_SIGN_ADVICE)));
    }
  }

  /** Tells the redactor about the file's paths, because a wrong file may list keys or tokens. */
  public static PathFileContent read(Path file, ArgumentRedactor redactor)
      throws InvalidInputException {
    List<String> lines = linesOf(readText(file));
    List<RequestedPath> listedPaths = parse(lines);
    redactor.addSecretsIn(listedPaths.stream().map(RequestedPath::path).toList());
    Set<String> revertPaths = revertPathsIn(lines);
    return new PathFileContent(
        normalize(listedPaths),
        revertPaths,
        listedPaths.stream().map(RequestedPath::path).allMatch(revertPaths::contains),
        lines.stream().filter(PathsFile::isAddedItemLine).count());
  }

  private static String readText(Path file) throws InvalidInputException {
    Optional<String> text;
    try {
      text = TextFile.readAtMost(file, RevertSelection.MAX_PATHS_FILE_BYTES);
    } catch (TextFile.EncodingException wrongEncoding) {
      throw new InvalidInputException("--paths", file + " " + wrongEncoding.getMessage());
    } catch (IOException unreadable) {
      throw new InvalidInputException(
          "--paths", "the file %s doesn't exist or can't be read".formatted(file));
    }
    if (text.isEmpty() || text.get().lines().count() > MAX_LINES) {
      throw new InvalidInputException(
          "--paths",
          String.format(
              Locale.ROOT,
              "%s is larger than %d MiB, or has more than %,d lines. Split it, or list parent paths instead of single items",
              file,
              RevertSelection.MAX_PATHS_FILE_BYTES >> 20,
              MAX_LINES));
    }
    return text.get();
  }

  /** Returns the paths of lines like {@code ~ secret/db # written or attempted}, as written. */
  private static Set<String> revertPathsIn(List<String> lines) throws InvalidInputException {
    List<String> revertLines =
        lines.stream()
            .filter(line -> line.startsWith("~"))
            .filter(line -> line.contains(RevertSelection.REVERT_MARKER.strip()))
            .toList();
    return revertLines.isEmpty()
        ? Set.of()
        : parse(revertLines).stream().map(RequestedPath::path).collect(Collectors.toSet());
  }

  /** Normalizes each path in the same way as a path on the command line, and drops empty paths. */
  private static List<RequestedPath> normalize(List<RequestedPath> lines) {
    List<RequestedPath> paths = new ArrayList<>();
    for (RequestedPath line : lines) {
      if (!VaultPathConverter.trimSlashes(line.path()).isEmpty()) {
        String path = VaultPathConverter.normalize(line.path());
        // onlyPlace means that a mount is moved back to the path, without recovering its items.
        paths.add(new RequestedPath(path, /* target= */ path, line.onlyPlace()));
      }
    }
    return paths;
  }

  public static List<RequestedPath> parse(String text) throws InvalidInputException {
    return parse(linesOf(text));
  }

  /** Skips empty lines, comments, and added items (+), because {@code recover} never deletes. */
  private static List<RequestedPath> parse(List<String> lines) throws InvalidInputException {
    Set<RequestedPath> paths = new LinkedHashSet<>();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      Matcher sign = SIGN.matcher(line);
      boolean hasSign = sign.lookingAt();
      if (line.isEmpty() || line.startsWith("#") || isAddedItemLine(line)) {
        continue;
      }
      if (line.contains("\uFFFD") || line.contains("\0")) {
        throw invalidLineError(i, "isn't UTF-8. Save the file as UTF-8");
      }
      Matcher path = PATH.matcher(line.substring(hasSign ? sign.end() : 0));
      if (!path.matches() || isAmbiguous(path, hasSign)) {
        throw invalidLineError(
            i,
            "is neither a single path nor a line copied from the output of 'vault-snapshot diff'. Correct or remove the line. If a path contains spaces, put it in straight quotes, as in 'secret/my app'");
      }
      String name = nameIn(path);
      Optional<String> problem = VaultPathConverter.findProblem(name);
      if (problem.isPresent() && !VaultPathConverter.trimSlashes(name).isEmpty()) {
        throw invalidLineError(i, "has a path that " + problem.get());
      }
      // A diff line such as "~ secret/" means that the mount was moved, so it selects only the
      // mount's place, not its items. A path of entities or groups is never a mount.
      boolean onlyPlace =
          hasSign
              && sign.group(1).equals("~")
              && name.endsWith("/")
              && IdentityPath.parseNamePath(name).isEmpty();
      paths.add(new RequestedPath(name, /* target= */ name, onlyPlace));
    }
    if (paths.isEmpty()) {
      throw new InvalidInputException(
          "--paths",
          "the file lists no paths to recover. List one path per line. Lines with + are ignored. "
              + PLUS_SIGN_ADVICE);
    }
    return List.copyOf(paths);
  }

  /** Returns the trimmed lines, without the ANSI color codes that grep can add. */
  private static List<String> linesOf(String text) {
    return text.replaceAll("\\e\\[[\\d;]*[mK]", "")
        .lines()
        .map(line -> MARGINS.matcher(line).replaceAll(""))
        .toList();
  }

  private static boolean isAddedItemLine(String line) {
    return line.startsWith("+") && SIGN.matcher(line).lookingAt();
  }

  /**
   * Returns whether the text after a path may be the rest of its name, as in {@code secret/my app}.
   * If the line starts with a sign, a closing quote or a {@link #TRAILING_MARKER} ends the path.
   */
  private static boolean isAmbiguous(Matcher path, boolean hasSign) {
    String rest = path.group("rest");
    if (rest == null || NEXT_COLUMN.matcher(rest).matches()) {
      return false;
    }
    boolean hasClearEnd = path.group("plain") == null || TRAILING_MARKER.matcher(rest).matches();
    return !(hasSign && hasClearEnd);
  }

  /** Splits an answer at the prompt into paths, which may be quoted as a plan prints them. */
  public static List<String> splitWords(String answer) {
    List<String> words = new ArrayList<>();
    String rest = answer.strip();
    while (!rest.isEmpty()) {
      Matcher path = PATH.matcher(rest);
      boolean isMatch = path.matches();
      words.add(isMatch ? nameIn(path) : rest);
      rest =
          isMatch
              ? Objects.requireNonNullElse(path.group("rest"), "").replaceFirst("^\\h+", "")
              : "";
    }
    return words;
  }

  private static String nameIn(Matcher path) {
    return path.group("escaped") != null
        ? ShellText.unescape(path.group("escaped"))
        : Stream.of("single", "double", "plain")
            .map(path::group)
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow();
  }

  /** Gives only the line number, because the line could contain a secret. */
  private static InvalidInputException invalidLineError(int index, String problem) {
    return new InvalidInputException("--paths", "line %d %s".formatted(index + 1, problem));
  }
}
