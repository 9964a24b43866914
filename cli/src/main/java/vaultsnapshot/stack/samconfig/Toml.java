package vaultsnapshot.stack.samconfig;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * A TOML document with the positions of its values, for editing in place. Java's TOML libraries
 * rewrite the whole file, which loses its comments or layout.
 */
public final class Toml {
  private static final Pattern TOKEN =
      Pattern.compile(
          """
          (?<ignored> [\\ \\t]++ | \\#[^\\r\\n]*+ )            # spaces, or a comment
          | "{3} (?: [^"\\\\]++ | \\\\. | "(?!"") )*+ "{3,5}   # a multi-line string
          | '{3} (?: [^']++ | '(?!'') )*+ '{3,5}               # the same, without escapes
          | " (?: [^"\\\\\\n]++ | \\\\. )*+ "                  # a string on one line
          | ' [^'\\n]*+ '                                      # the same, without escapes
          | [\\w+:-]++                                         # a word: a key, number or date
          | [\\[\\]{}=,.]                                      # punctuation
          | (?<newline> \\r?\\n )
          """,
          Pattern.COMMENTS | Pattern.DOTALL);

  // The following patterns match a statement's token kinds: s for a string, and w for a word. For
  // example, the kinds of a.b = ["x", 1] are w.w=[s,w].
  private static final String KEY_KINDS = "[sw](?:\\.[sw])*+";
  private static final Pattern HEADER = Pattern.compile("\\[{1,2}" + KEY_KINDS + "]{1,2}");
  private static final Pattern PAIR = Pattern.compile(KEY_KINDS + "=.+");
  private static final String END_OF_VALUE = "[sw\\]}]";
  private static final String START_OF_VALUE = "[sw\\[{]";

  /** Matches two values in a row, except two words, which can be a date and its time. */
  private static final Pattern MISSING_COMMA =
      Pattern.compile("(?!ww)" + END_OF_VALUE + START_OF_VALUE);

  /** A string, a word, or punctuation such as a bracket. */
  public record Token(int start, int end, String rawText) {
    boolean isString() {
      return kind().equals("s");
    }

    boolean isListPunctuation() {
      return List.of("[", ",", "]").contains(rawText);
    }

    /** Returns s for a string, w for a word, or the punctuation character itself. */
    public String kind() {
      return rawText.substring(0, 1).replaceAll("[\\w+:-]", "w").replaceAll("[\"']", "s");
    }

    /** For a string, removes the quotes and resolves the escapes. */
    String decodedText() {
      return isString() ? TomlStrings.unquote(rawText) : rawText;
    }
  }

  /**
   * A table header or a key-value pair. An empty line or a comment has no tokens.
   *
   * @param end the offset at which its last line ends, before the line break
   */
  private record Statement(List<Token> tokens, int end) {
    String kinds() {
      return tokens.stream().map(Token::kind).collect(Collectors.joining());
    }

    int start() {
      return tokens.getFirst().start();
    }
  }

  private final String fileName; // For error messages.
  private final String fileText;
  private final Map<List<String>, List<Token>> values = new LinkedHashMap<>();

  /** Where new keys go in each table: the end of its last line, before the line break. */
  private final Map<List<String>, Integer> tableEnds = new HashMap<>();

  public Toml(String fileName, String fileText) throws InvalidInputException {
    this.fileName = fileName;
    this.fileText = fileText;

    List<String> table = List.of();
    int position = 0;
    while (position < fileText.length()) {
      Statement statement = readStatement(position);
      position = statement.end() + 1;
      if (statement.tokens().isEmpty()) {
        continue;
      }
      if (HEADER.matcher(statement.kinds()).matches()) {
        table = parseHeader(statement);
      } else {
        storePair(table, statement);
      }
      tableEnds.put(table, statement.end());
    }
  }

  /** Reads the tokens up to the next line break that is outside all brackets. */
  private Statement readStatement(int start) throws InvalidInputException {
    List<Token> tokens = new ArrayList<>();
    Matcher matcher = TOKEN.matcher(fileText);
    int depth = 0;
    int position = start;
    while (position < fileText.length()) {
      if (!matcher.region(position, fileText.length()).lookingAt()) {
        throw lineError(position, "has an unexpected character or quote, so it isn't valid TOML");
      }
      boolean isLineBreak = matcher.group("newline") != null;
      if (isLineBreak && depth == 0) {
        break;
      }
      if (!isLineBreak && matcher.group("ignored") == null) {
        tokens.add(new Token(position, matcher.end(), matcher.group()));
        depth += changeOfDepth(matcher.group());
      }
      position = matcher.end();
    }
    if (depth != 0) {
      throw lineError(tokens.getFirst().start(), "has brackets that don't match");
    }
    return new Statement(List.copyOf(tokens), position);
  }

  private static int changeOfDepth(String token) {
    return switch (token) {
      case "[", "{" -> 1;
      case "]", "}" -> -1;
      default -> 0;
    };
  }

  /** Returns the path of the table that a header begins. */
  private List<String> parseHeader(Statement header) throws InvalidInputException {
    List<String> table = keyNames(header.tokens()).toList();
    boolean isArrayOfTables = header.kinds().startsWith("[[");
    if (tableEnds.containsKey(table) && !isArrayOfTables) {
      throw lineError(header.start(), "repeats a table");
    }
    return table;
  }

  private void storePair(List<String> table, Statement pair) throws InvalidInputException {
    List<Token> tokens = pair.tokens();
    String kinds = pair.kinds();
    String syntaxError =
        "has a syntax error (expected KEY = VALUE, with commas between list items)";
    Matcher missingComma = MISSING_COMMA.matcher(kinds);
    if (missingComma.find()) {
      throw lineError(tokens.get(missingComma.start()).end(), syntaxError);
    }
    if (!PAIR.matcher(kinds).matches()) {
      throw lineError(pair.start(), syntaxError);
    }

    int equalsAt = kinds.indexOf('=');
    List<String> path =
        Stream.concat(table.stream(), keyNames(tokens.subList(0, equalsAt))).toList();
    if (values.put(path, tokens.subList(equalsAt + 1, tokens.size())) != null) {
      throw lineError(pair.start(), "repeats a key");
    }
  }

  private static Stream<String> keyNames(List<Token> key) {
    return key.stream().filter(token -> "sw".contains(token.kind())).map(Token::decodedText);
  }

  public static String quote(String text) {
    return TomlStrings.quote(text);
  }

  String fileText() {
    return fileText;
  }

  String lineBreak() {
    return fileText.contains("\r\n") ? "\r\n" : "\n";
  }

  List<String> topLevelTableNames() {
    return values.keySet().stream()
        .filter(path -> path.size() > 1)
        .map(List::getFirst)
        .distinct()
        .toList();
  }

  Optional<List<Token>> value(List<String> path) {
    return Optional.ofNullable(values.get(path));
  }

  /** Returns the keys of a table, including the names of its subtables. */
  List<String> keys(List<String> table) {
    return values.keySet().stream()
        .filter(path -> path.size() > table.size() && path.subList(0, table.size()).equals(table))
        .map(path -> path.get(table.size()))
        .distinct()
        .toList();
  }

  String rawTextOf(List<Token> value) {
    return fileText.substring(value.getFirst().start(), value.getLast().end());
  }

  /** Replaces a key's value, or adds the key. */
  Toml withValue(List<String> path, String rawValue) throws InvalidInputException {
    List<Token> oldTokens = values.get(path);
    return oldTokens == null
        ? withNewKey(path, rawValue)
        : withReplacedRange(oldTokens.getFirst().start(), oldTokens.getLast().end(), rawValue);
  }

  Toml withReplacedRange(int start, int end, String replacement) throws InvalidInputException {
    return new Toml(fileName, fileText.substring(0, start) + replacement + fileText.substring(end));
  }

  /** Adds a key that isn't there yet, and its table if that is missing too. */
  Toml withNewKey(List<String> path, String rawValue) throws InvalidInputException {
    List<String> table = path.subList(0, path.size() - 1);
    String line = lineBreak() + path.getLast() + " = " + rawValue;
    Integer end = tableEnds.get(table);
    if (end != null) {
      return withReplacedRange(end, end, line);
    }
    String header = "[" + String.join(".", table) + "]";
    for (var other : values.entrySet()) {
      // A dotted key or an inline table may already define the table. A header would repeat it.
      if (isEitherPrefixOfOther(other.getKey(), table)) {
        throw lineError(other.getValue().getFirst().start(), "must be in a table " + header);
      }
    }
    String gap = lineBreak().repeat(fileText.endsWith("\n") ? 1 : 2);
    return withReplacedRange(
        fileText.length(), fileText.length(), gap + header + line + lineBreak());
  }

  private static boolean isEitherPrefixOfOther(List<String> one, List<String> other) {
    int commonLength = Math.min(one.size(), other.size());
    return one.subList(0, commonLength).equals(other.subList(0, commonLength));
  }

  InvalidInputException lineError(int position, String problem) {
    long line =
        fileText.substring(0, position).chars().filter(character -> character == '\n').count() + 1;
    return new InvalidInputException(
        fileName, "line %d %s. Change this line.".formatted(line, problem));
  }
}
