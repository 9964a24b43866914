package vaultsnapshot.cli.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.cli.options.SecretPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/** Collects the arguments of a suggested command, in a form that the CLI reads back unchanged. */
final class CommandWords {
  /** The parser reads these as an option and as a file of arguments, and strips white space. */
  private static final Pattern MISREAD_START = Pattern.compile("[-@\\p{javaWhitespace}]");

  private final String namespace;
  private final List<String> words = new ArrayList<>();
  private boolean isTypeable = true;

  CommandWords(String namespace, String... start) {
    this.namespace = namespace;
    add(start);
  }

  CommandWords add(String... more) {
    words.addAll(List.of(more));
    return this;
  }

  /** Adds a file, or another argument that selects a snapshot. */
  CommandWords file(String name) {
    return add(MISREAD_START.matcher(name).lookingAt() ? "./" + name : name);
  }

  CommandWords path(FullPath path) {
    String typed = path.typedIn(namespace);
    String word = MISREAD_START.matcher(typed).lookingAt() ? "/" + typed : typed;
    isTypeable &=
        !SecretPath.strip(word).isEmpty()
            && FullPath.of(namespace, new SecretPath().convert(word)).equals(path);
    return add(word);
  }

  /** Adds the option once for each path. */
  CommandWords each(String option, Collection<FullPath> paths) {
    paths.stream().sorted().forEach(path -> add(option).path(path));
    return this;
  }

  /** Returns nothing if the CLI would read a path as another one. */
  Optional<List<String>> toList() {
    return Optional.of(List.copyOf(words)).filter(_ -> isTypeable);
  }
}
