package vaultsnapshot.support.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;

/**
 * A {@code recover} or {@code undo} command in the CLI's output, with the variables that precede
 * it.
 */
public record PrintedCommand(Map<String, String> variables, List<String> arguments) {
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)^ *((?:\\w+=(?:'[^']*'|\\S*) )*)\\S*vault-snapshot ((?:recover|undo) .*)");
  private static final Pattern WORD = Pattern.compile("(?:\\$?'[^']*'|\\S)+");

  public static List<PrintedCommand> allIn(String output) {
    return COMMAND
        .matcher(output)
        .results()
        .map(command ->
            new PrintedCommand(
                words(command.group(1))
                    .map(word -> word.split("=", 2))
                    .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])),
                words(command.group(2)).toList()))
        .toList();
  }

  /** Returns the command that reverts a run, if its JSON has one. */
  public static Optional<PrintedCommand> reverting(JsonPlan run) {
    return Json.text(Json.objectOrEmpty(run.result(), "revert"), "command")
        .map(text -> allIn(text).getFirst());
  }

  /** Returns the backup that the first printed {@code restore} command rolls back to. */
  public static Optional<String> backupIn(String output) {
    return Pattern.compile("vault-snapshot restore (.+)")
        .matcher(output)
        .results()
        .flatMap(command -> words(command.group(1)))
        .findFirst();
  }

  private static Stream<String> words(String text) {
    return WORD.matcher(text)
        .results()
        .map(word -> word.group().replaceAll("\\$?'([^']*)'", "$1").replace("\\x20", " "));
  }

  public PrintedCommand withPlanFile(Path file) {
    return new PrintedCommand(
        variables,
        arguments.stream().map(word -> word.equals("plan.json") ? file.toString() : word).toList());
  }

  public PrintedCommand asJsonDryRun() {
    return new PrintedCommand(
        variables,
        Stream.concat(
                arguments.stream(),
                Stream.of("--dry-run", "--json").filter(option -> !arguments.contains(option)))
            .toList());
  }

  public Optional<String> valueOf(String option) {
    return arguments.contains(option)
        ? Optional.of(arguments.get(arguments.indexOf(option) + 1))
        : Optional.empty();
  }
}
