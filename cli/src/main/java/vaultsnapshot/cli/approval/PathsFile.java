package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.revert.RevertSelection;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.files.TextFile;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/** Reads the file of {@code --paths}, which has output lines of {@code diff} or plain paths. */
public final class PathsFile {
  private static final int MAX_BYTES = 16 << 20;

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

  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|\\\\)");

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

  public static PathFileContent read(Path file) throws InvalidInputException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new InvalidInputException(
            "--paths",
            "%s is larger than %d MiB. Split it, or list parent paths instead of single items"
                .formatted(file, MAX_BYTES >> 20));
      }
      String text = TextFile.decode(bytes);
      List<RequestedPath> listedPaths = parse(text);
      Set<String> revertPaths = revertPathsIn(text);
      return new PathFileContent(
          normalize(listedPaths),
          revertPaths,
          listedPaths.stream().map(RequestedPath::path).allMatch(revertPaths::contains),
          linesOf(text).stream().filter(PathsFile::isAddedItemLine).count());
    } catch (InvalidInputException invalid) {
      throw invalid;
    } catch (TextFile.EncodingException wrongEncoding) {
      throw new InvalidInputException("--paths", file + " " + wrongEncoding.getMessage());
    } catch (IOException unreadable) {
      throw new InvalidInputException(
          "--paths", "the file %s doesn't exist or can't be read".formatted(file));
    }
  }

  /** Returns the paths of lines like {@code ~ secret/db # written or attempted}, as written. */
  private static Set<String> revertPathsIn(String text) throws InvalidInputException {
    String revertLines =
        text.lines()
            .filter(line -> line.stripLeading().startsWith("~"))
            .filter(line -> line.contains(RevertSelection.REVERT_MARKER.strip()))
            .collect(Collectors.joining("\n"));
    return revertLines.isEmpty()
        ? Set.of()
        : parse(revertLines).stream().map(RequestedPath::path).collect(Collectors.toSet());
  }

  /** Normalizes each path in the same way as a path on the command line, and drops empty paths. */
  private static List<RequestedPath> normalize(List<RequestedPath> lines) {
    List<RequestedPath> paths = new ArrayList<>();
    for (RequestedPath line : lines) {
      if (!VaultPathConverter.trimSlashes(line.path()).isEmpty()) {
        String path = new VaultPathConverter().convert(line.path());
        // onlyPlace means that a mount is moved back to the path, without recovering its items.
        paths.add(new RequestedPath(path, /* target= */ path, line.onlyPlace()));
      }
    }
    return paths;
  }

  /** Skips empty lines, comments, and added items (+), because {@code recover} never deletes. */
  public static List<RequestedPath> parse(String text) throws InvalidInputException {
    Set<RequestedPath> paths = new LinkedHashSet<>();
    List<String> lines = linesOf(text);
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
        .map(line -> line.replaceAll("^[\\h\\uFEFF\\u200B]+|[\\h\\u001A\\u200B]+$", ""))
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
        ? unescape(path.group("escaped"))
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

  /** Decodes a shell's {@code $'...'} string, in which each hex escape is one byte of UTF-8. */
  private static String unescape(String text) {
    String bytes = new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    String unescaped =
        ESCAPE
            .matcher(bytes)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    escape.group(1) == null
                        ? "\\"
                        : Character.toString(Integer.parseInt(escape.group(1), 16))));
    return new String(unescaped.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }
}
