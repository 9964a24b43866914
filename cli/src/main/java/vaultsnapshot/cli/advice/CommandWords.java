package vaultsnapshot.cli.advice;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Collects the arguments of a suggested command, written so that the CLI parses each path and file
 * name as intended.
 */
public final class CommandWords {
  /**
   * Matches a first character that the argument parser would misread: a dash starts an option, an
   * at sign names a file of arguments, and leading whitespace is stripped.
   */
  private static final Pattern SPECIAL_START =
      Pattern.compile("[@\\p{Pd}\\u2212\\p{javaWhitespace}]");

  private final String namespace;
  private final List<String> words = new ArrayList<>();
  private boolean isUnambiguous = true;

  public CommandWords(String namespace, String... firstWords) {
    this.namespace = namespace;
    add(firstWords);
  }

  public CommandWords add(String... moreWords) {
    words.addAll(List.of(moreWords));
    return this;
  }

  /** Adds a file name or another snapshot argument, with "./" if the parser would misread it. */
  public CommandWords addOperand(String name) {
    return add(SPECIAL_START.matcher(name).lookingAt() ? "./" + name : name);
  }

  /** Adds an option, and attaches its value with "=" if the parser would misread it. */
  public CommandWords addOption(String name, String value) {
    return SPECIAL_START.matcher(value).lookingAt() ? add(name + "=" + value) : add(name, value);
  }

  /** Adds a path, with "/" if the parser would misread it, and checks that it parses back. */
  public CommandWords addPath(FullPath path) {
    String relative = path.relativeTo(namespace);
    String word = SPECIAL_START.matcher(relative).lookingAt() ? "/" + relative : relative;
    isUnambiguous &=
        VaultPathConverter.findProblem(word).isEmpty()
            && FullPath.of(namespace, VaultPathConverter.normalize(word)).equals(path);
    return add(word);
  }

  public CommandWords addOptionPerPath(String option, Collection<FullPath> paths) {
    paths.stream().sorted().forEach(path -> add(option).addPath(path));
    return this;
  }

  /** Returns the arguments, or nothing if the CLI would parse an added path as another path. */
  public Optional<List<String>> toListIfUnambiguous() {
    return Optional.of(List.copyOf(words)).filter(_ -> isUnambiguous);
  }
}
