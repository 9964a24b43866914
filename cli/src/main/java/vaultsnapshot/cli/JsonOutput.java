package vaultsnapshot.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;

/** Buffers the output of {@code --json}, so that a failure can add an {@code error} field to it. */
final class JsonOutput {
  private final ByteArrayOutputStream document = new ByteArrayOutputStream();
  private Optional<String> failureMessage = Optional.empty();

  /** Scans the raw arguments, because a usage error leaves no parsed options. */
  static boolean shouldBuffer(List<String> arguments, Supplier<CommandLine> rootParser) {
    if (arguments.stream()
        .takeWhile(word -> !word.equals("--"))
        .noneMatch(word -> word.matches("--json(=true)?"))) {
      return false;
    }
    CommandLine command = rootParser.get();
    for (String word : arguments) {
      command = command.getSubcommands().getOrDefault(word, command);
    }
    // The kv commands print no JSON error document, so that a script never mistakes an error for a
    // secret or a complete list.
    return command.getCommandSpec().findOption("--json") != null
        && !command.getParent().getCommandName().equals("kv");
  }

  PrintStream stream() {
    return new SafeOutput(document);
  }

  void recordFailure(String message) {
    failureMessage = Optional.of(message);
  }

  /** Returns the buffered output. After a failure, it is one JSON object with an error field. */
  String text(int exitCode, ArgumentRedactor redactor) {
    if (exitCode == ExitCode.SUCCESS) {
      return document.toString(UTF_8);
    }
    JsonObject json = Json.parseObject(document.toString(UTF_8)).orElseGet(JsonObject::new);
    String message =
        failureMessage.orElse(
            json.isEmpty()
                ? "The command failed. Standard error says why."
                : "The command found or left problems, which the other fields describe.");
    json.add("error", Json.of("message", redactor.hideIn(message)));
    return JsonMapper.format(json);
  }
}
