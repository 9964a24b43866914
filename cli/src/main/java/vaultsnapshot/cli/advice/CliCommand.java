package vaultsnapshot.cli.advice;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A {@code vault-snapshot} command as a value, which {@link CommandRenderer} prints. */
@FunctionalInterface
public interface CliCommand {
  /**
   * Returns the command's arguments with paths relative to the namespace, or nothing if a path
   * can't be expressed as an argument there.
   */
  Optional<List<String>> words(String namespace);

  default CliCommand withOptions(List<String> options) {
    return namespace ->
        words(namespace).map(words -> Stream.concat(words.stream(), options.stream()).toList());
  }
}
