package vaultsnapshot.cli;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.files.TextFile;

/**
 * Replaces each {@code @FILE} argument with the words in that file. Picocli's own expansion has no
 * limit, starts a comment inside a word, and drops backslashes in quotes, which changes paths.
 */
final class ArgumentFiles {
  // Both limits are for all files together, because one file can name others.
  private static final int MAX_BYTES = 16 << 20;
  private static final int MAX_WORDS = 100_000;

  /** Matches a quoted or unquoted part of a word. Whitespace includes control characters. */
  private static final Pattern WORD_PART =
      Pattern.compile(
          "'(?<single>[^']*)'|\\$'(?<escaped>[^']*)'|\"(?<double>(?:[^\"\\\\]|\\\\.)*+)\"|[^\\x00- '\"$]+|\\$",
          Pattern.DOTALL);

  private final Set<String> commandNames;
  private final List<String> words = new ArrayList<>();
  private final Set<Path> openFiles = new HashSet<>();
  private Optional<String> command = Optional.empty();
  private boolean isInCommandOfOpen;
  private int byteCount;
  private int wordCount;

  private ArgumentFiles(Set<String> commandNames) {
    this.commandNames = commandNames;
  }

  static List<String> expand(List<String> arguments, Set<String> commandNames)
      throws InvalidInputException {
    ArgumentFiles files = new ArgumentFiles(commandNames);
    for (String argument : arguments) {
      files.add(argument);
    }
    return files.words;
  }

  private void add(String word) throws InvalidInputException {
    // Vault's CLI has the same syntax for files with secrets, so "open --" passes it on unchanged.
    boolean mayNameFile = word.startsWith("@") && word.length() > 1 && !isInCommandOfOpen;
    if (mayNameFile && word.startsWith("@@")) {
      words.add(word.substring(1));
    } else if (mayNameFile && new File(word.substring(1)).canRead()) {
      addWordsOf(Path.of(word.substring(1)));
    } else {
      words.add(word);
      command = command.or(() -> Optional.of(word).filter(commandNames::contains));
      isInCommandOfOpen |= word.equals("--") && command.equals(Optional.of("open"));
    }
  }

  private void addWordsOf(Path file) throws InvalidInputException {
    Path absolutePath = file.toAbsolutePath().normalize();
    if (!openFiles.add(absolutePath)) {
      throw error(file, "includes itself");
    }
    Iterator<String> lines = read(file).lines().iterator();
    for (int number = 1; lines.hasNext(); number++) {
      for (String word : split(lines.next(), file, number)) {
        add(word);
      }
    }
    openFiles.remove(absolutePath);
  }

  private String read(Path file) throws InvalidInputException {
    Optional<String> text;
    try {
      text = TextFile.readAtMost(file, Math.max(0, MAX_BYTES - byteCount));
    } catch (TextFile.EncodingException wrongEncoding) {
      throw error(file, Failures.message(wrongEncoding));
    } catch (IOException unreadable) {
      throw error(file, "can't be read. For an argument that starts with @, type @@");
    }
    byteCount +=
        text.orElseThrow(() -> tooLargeError(file)).getBytes(StandardCharsets.UTF_8).length;
    return text.get();
  }

  /** Splits a line as a shell does, except that a backslash outside of quotes is literal. */
  private List<String> split(String line, Path file, int number) throws InvalidInputException {
    List<String> lineWords = new ArrayList<>();
    Matcher part = WORD_PART.matcher(line);
    int position = 0;
    while (position < line.length() && line.charAt(position) != '#') {
      if (line.charAt(position) <= ' ') {
        position++;
        continue;
      }
      StringBuilder word = new StringBuilder();
      while (position < line.length() && line.charAt(position) > ' ') {
        // Errors give only the line's number, because the line could contain a secret.
        if (!part.region(position, line.length()).lookingAt()) {
          throw error(file, "has a quote that isn't closed on line " + number);
        }
        word.append(unquote(part));
        position = part.end();
      }
      if (word.indexOf("\uFFFD") >= 0) {
        throw error(file, "isn't UTF-8 on line %d. Save the file as UTF-8".formatted(number));
      }
      if (++wordCount > MAX_WORDS) {
        throw tooLargeError(file);
      }
      lineWords.add(word.toString());
    }
    return lineWords;
  }

  private static String unquote(Matcher part) {
    if (part.group("escaped") != null) {
      return ShellText.unescape(part.group("escaped"));
    }
    if (part.group("double") != null) {
      return part.group("double").replaceAll("\\\\([\"\\\\$`])", "$1");
    }
    return part.group("single") != null ? part.group("single") : part.group();
  }

  private static InvalidInputException tooLargeError(Path file) {
    return error(
        file,
        String.format(
            Locale.ROOT,
            "exceeds the limit of %d MiB or %,d arguments. For many paths, use --paths FILE",
            MAX_BYTES >> 20,
            MAX_WORDS));
  }

  private static InvalidInputException error(Path file, String problem) {
    return new InvalidInputException("The argument file %s %s.".formatted(file, problem));
  }
}
