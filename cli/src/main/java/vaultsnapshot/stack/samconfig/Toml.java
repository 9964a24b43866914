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
          (?<ignored> [\\ \\t]++ | \\#[^\\r\\n]*+ )
          | "{3} (?: [^"\\\\]++ | \\\\. | "(?!"") )*+ "{3,5} | '{3} (?: [^']++ | '(?!'') )*+ '{3,5}
          | " (?: [^"\\\\\\n]++ | \\\\. )*+ " | ' [^'\\n]*+ '
          | [\\w+:-]++ | [\\[\\]{}=,.] | (?<newline> \\r?\\n | \\z )
          """,
          Pattern.COMMENTS | Pattern.DOTALL);
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\(u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4}|\\s++|.)");

  // The following patterns match a statement's token kinds: s for a string, and w for a word.
  private static final String KEY = "[sw](?:\\.[sw])*+";
  private static final Pattern HEADER = Pattern.compile("\\[{1,2}" + KEY + "]{1,2}");
  private static final Pattern PAIR = Pattern.compile(KEY + "=.+");
  private static final Pattern MISSING_COMMA = Pattern.compile("[sw\\]}][s\\[{]|[s\\]}]w");

  /** A string, a word, or punctuation such as a bracket. */
  public record Token(int start, int end, String source) {
    /** Returns s for a string, w for a word, or the punctuation character itself. */
    public String kind() {
      return source.substring(0, 1).replaceAll("[\\w+:-]", "w").replaceAll("[\"']", "s");
    }

    /**
     * Returns the token's text. For a string, the quotes are removed and the escapes are resolved.
     */
    String text() {
      if (!kind().equals("s")) {
        return source;
      }
      int quotes = source.startsWith("\"\"\"") || source.startsWith("'''") ? 3 : 1;
      String inner = source.substring(quotes, source.length() - quotes).replaceFirst("^\r?\n", "");
      return source.startsWith("'")
          ? inner
          : ESCAPE
              .matcher(inner)
              .replaceAll(found -> Matcher.quoteReplacement(unescape(found.group(1))));
    }
  }

  private final String name;
  private final String text;
  private final Map<List<String>, List<Token>> values = new LinkedHashMap<>();

  /**
   * The offset in the text at which each table's last line ends, before the line break, by the
   * table's path. New keys are inserted there.
   */
  private final Map<List<String>, Integer> tableEnds = new HashMap<>();

  /**
   * Parses a TOML document.
   *
   * @param name the file's name, for error messages
   */
  public Toml(String name, String text) throws InvalidInputException {
    this.name = name;
    this.text = text;
    List<String> table = List.of();
    List<Token> statement = new ArrayList<>();
    Matcher token = TOKEN.matcher(text);
    int depth = 0;
    for (int at = 0; at <= text.length(); at = Math.max(token.end(), at + 1)) {
      if (!token.region(at, text.length()).lookingAt()) {
        throw invalid(at, "has an unexpected character or quote, so it isn't valid TOML");
      } else if (token.group("newline") != null) {
        if (depth == 0 && !statement.isEmpty()) {
          table = parseStatement(table, List.copyOf(statement));
          tableEnds.put(table, at);
          statement.clear();
        }
      } else if (token.group("ignored") == null) {
        statement.add(new Token(at, token.end(), token.group()));
        depth += "[{".contains(token.group()) ? 1 : "]}".contains(token.group()) ? -1 : 0;
      }
    }
    if (!statement.isEmpty()) {
      throw invalid(statement.getFirst().start(), "has brackets that don't match");
    }
  }

  /**
   * Parses one table header or key-value pair, and returns the table that the next statement
   * belongs to.
   */
  private List<String> parseStatement(List<String> table, List<Token> statement)
      throws InvalidInputException {
    int start = statement.getFirst().start();
    String kinds = statement.stream().map(Token::kind).collect(Collectors.joining());
    if (HEADER.matcher(kinds).matches()) {
      List<String> next = names(statement).toList();
      if (tableEnds.containsKey(next) && !kinds.startsWith("[[")) {
        throw invalid(start, "repeats a table");
      }
      return next;
    }
    Matcher comma = MISSING_COMMA.matcher(kinds);
    boolean lacksComma = comma.find();
    if (lacksComma || !PAIR.matcher(kinds).matches()) {
      throw invalid(
          lacksComma ? statement.get(comma.start()).end() : start,
          "has a syntax error (expected KEY = VALUE, with commas between list items)");
    }
    int sign = kinds.indexOf('=');
    List<String> path = Stream.concat(table.stream(), names(statement.subList(0, sign))).toList();
    if (values.put(path, statement.subList(sign + 1, statement.size())) != null) {
      throw invalid(start, "repeats a key");
    }
    return table;
  }

  private static Stream<String> names(List<Token> key) {
    return key.stream().filter(token -> "sw".contains(token.kind())).map(Token::text);
  }

  private static String unescape(String escape) {
    int control = "btnfr".indexOf(escape);
    if (escape.isBlank()) {
      return "";
    } else if (escape.matches("[uU].+")) {
      return Character.toString(Integer.parseInt(escape.substring(1), 16));
    }
    return control < 0 ? escape : "\b\t\n\f\r".substring(control, control + 1);
  }

  public static String quote(String text) {
    return Pattern.compile("[\"\\\\]|\\p{Cntrl}")
        .matcher(text)
        .replaceAll(found ->
            found.group().charAt(0) < ' '
                ? "\\\\u%04x".formatted((int) found.group().charAt(0))
                : "\\\\$0")
        .transform(escaped -> '"' + escaped + '"');
  }

  String text() {
    return text;
  }

  String lineBreak() {
    return text.contains("\r\n") ? "\r\n" : "\n";
  }

  /** Returns the names of the top-level tables. */
  List<String> topTables() {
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

  /** Returns a value exactly as it is written. */
  String source(List<Token> value) {
    return text.substring(value.getFirst().start(), value.getLast().end());
  }

  /** Replaces a key's value, or adds the key. */
  Toml set(List<String> path, String source) throws InvalidInputException {
    List<Token> old = values.get(path);
    return old == null
        ? add(path, source)
        : replace(old.getFirst().start(), old.getLast().end(), source);
  }

  Toml replace(int start, int end, String replacement) throws InvalidInputException {
    return new Toml(name, text.substring(0, start) + replacement + text.substring(end));
  }

  /** Adds a key that isn't there yet, and its table if that is missing too. */
  Toml add(List<String> path, String source) throws InvalidInputException {
    List<String> table = path.subList(0, path.size() - 1);
    String line = lineBreak() + path.getLast() + " = " + source;
    Integer end = tableEnds.get(table);
    if (end != null) {
      return replace(end, end, line);
    }
    String header = "[" + String.join(".", table) + "]";
    for (var other : values.entrySet()) {
      int shared = Math.min(other.getKey().size(), table.size());
      if (other.getKey().subList(0, shared).equals(table.subList(0, shared))) {
        throw invalid(other.getValue().getFirst().start(), "must be in a table " + header);
      }
    }
    String gap = lineBreak().repeat(text.endsWith("\n") ? 1 : 2);
    return replace(text.length(), text.length(), gap + header + line + lineBreak());
  }

  InvalidInputException invalid(int position, String problem) {
    long line = text.substring(0, position).chars().filter(letter -> letter == '\n').count() + 1;
    return new InvalidInputException(
        name, "line %d %s. Change this line.".formatted(line, problem));
  }
}
