package vaultsnapshot.cli.help;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.core.text.EditDistance;

/**
 * Says which command-line argument is wrong, and what was probably meant. Any argument could be a
 * secret, so the message quotes only short words, and identifies other arguments by their position.
 * The {@code arguments} are the complete command line, without the program name.
 */
public record ArgumentErrorText(List<String> arguments, ParameterException failure) {
  private static final Pattern SHORT_WORD = Pattern.compile("[a-z]{1,12}(-[a-z]{1,12})?");
  private static final String SECRET_WARNING =
      "Never pass a secret as an argument: other users can see it in the process list, and your shell saves it.";

  /** Maps other tools' command and option names to ours, for "Did you mean" suggestions. */
  private static final Map<String, String> OUR_NAME_BY_FOREIGN_NAME =
      Map.of(
          "ls", "list",
          "save", "backup",
          "init", "setup",
          "health", "status",
          "read", "get",
          "rollback", "undo",
          "--format", "--json",
          "--output", "--json",
          "--cluster", "--cluster-name");

  public String message() {
    return failure instanceof UnmatchedArgumentException unmatched
        ? describeUnknownArgument(unmatched.getUnmatched().getFirst())
        : messageWithoutValue();
  }

  public String advice() {
    String help = RawCommandLine.helpAdvice(command());
    return commandNames().isEmpty() || command().parent() == null
        ? help
        : "Expected a command: " + String.join(", ", commandNames()) + "\n" + help;
  }

  private CommandSpec command() {
    return failure.getCommandLine().getCommandSpec();
  }

  private String describeUnknownArgument(String argument) {
    if (argument.startsWith("-")) {
      return describeUnknownOption(argument);
    }
    if (argument.startsWith("s3://") && optionNames().contains("--history")) {
      return "%s is unexpected. To read the snapshots under an S3 prefix, put --history before it."
          .formatted(describePosition(argument));
    }
    if (commandNames().isEmpty()) {
      return ("%s is unexpected: too many arguments for '%s'. It isn't shown, because it may"
              + " be a secret. %s")
          .formatted(describePosition(argument), command().name(), SECRET_WARNING);
    }
    if (!SHORT_WORD.matcher(argument).matches()) {
      return "%s isn't a command. It isn't shown, because it may be a secret. %s"
          .formatted(describePosition(argument), SECRET_WARNING);
    }
    return "Unknown command '%s'.%s".formatted(argument, didYouMeanHint(argument, commandNames()));
  }

  private String describeUnknownOption(String argument) {
    String name = argument.replaceFirst("(?s)=.*", "");
    String word = name.replaceFirst("^--?", "");
    // Look for a similar option with two dashes, because users of Vault's CLI often type only one.
    String suggestion =
        foreignOptionHint(word).orElseGet(() -> didYouMeanHint("--" + word, optionNames()));
    // Don't print an option with one dash unless it resembles a known option. It could be a single
    // letter followed by a value, as in -pSECRET.
    boolean mayHaveValue = !name.startsWith("--") && word.length() > 1 && suggestion.isEmpty();
    if (mayHaveValue || !SHORT_WORD.matcher(word).matches()) {
      return "%s is an unknown option. It isn't shown, because it may contain a secret. %s"
          .formatted(describePosition(argument), SECRET_WARNING);
    }
    if (word.matches(".*(token|password|secret|key)") && suggestion.isEmpty()) {
      suggestion = " Tokens come from VAULT_TOKEN, and keys from standard input. " + SECRET_WARNING;
    }
    return "Unknown option '%s'.%s".formatted(name, suggestion);
  }

  /** Covers the options of Vault's CLI and Terraform that people type out of habit. */
  private Optional<String> foreignOptionHint(String option) {
    return switch (option) {
      case "mount" -> Optional.of(" Include the mount in the path, as in secret/app/db.");
      case "version" -> Optional.of(versionHint(command())).filter(hint -> !hint.isEmpty());
      case "auto-approve" -> Optional.of(approvalHint());
      default -> Optional.empty();
    };
  }

  /** Names a command's options for a KV secret's version, after a space, if it has any. */
  public static String versionHint(CommandSpec command) {
    if (command.findOption("--secret-version") == null) {
      return "";
    }
    return " To choose a secret's version, use --secret-version NUMBER"
        + (command.findOption("--live-version") == null
            ? "."
            : " for one in the snapshot, or --live-version NUMBER for one in the running cluster.");
  }

  private String approvalHint() {
    List<String> options = Stream.of("--yes", "--confirm").filter(optionNames()::contains).toList();
    String usage = String.join(" and ", options).replace("--confirm", "--confirm HOST");
    return options.isEmpty() ? " Omit it." : " To skip the confirmation, use %s.".formatted(usage);
  }

  /** If the argument appears several times, the last one is taken to be the unexpected one. */
  private String describePosition(String argument) {
    int index = arguments.lastIndexOf(argument);
    return index < 0 ? "An argument" : "Argument " + (index + 1);
  }

  private List<String> commandNames() {
    return List.copyOf(command().subcommands().keySet());
  }

  private List<String> optionNames() {
    return command().options().stream()
        .filter(option -> !option.hidden())
        .map(OptionSpec::longestName)
        .toList();
  }

  private static String didYouMeanHint(String typed, List<String> names) {
    String ourName = OUR_NAME_BY_FOREIGN_NAME.getOrDefault(typed, "");
    Optional<String> intendedName =
        names.contains(ourName) && !names.contains(typed)
            ? Optional.of(ourName)
            : names.stream()
                .filter(name -> isSimilar(typed, name))
                .min(Comparator.comparingInt(name -> EditDistance.between(typed, name)));
    return intendedName.map(name -> " Did you mean " + name + "?").orElse("");
  }

  private static boolean isSimilar(String typed, String name) {
    int letterCount = typed.replace("-", "").length();
    return EditDistance.between(typed, name) <= (letterCount > 5 ? 2 : 1)
        || (letterCount >= 3 && name.startsWith(typed));
  }

  /** Leaves out the invalid value, because it could be a secret, unless it is a time of day. */
  private String messageWithoutValue() {
    // Picocli's "positional parameter at index 0 (FILE)" becomes "FILE".
    String message =
        Optional.ofNullable(failure.getMessage())
            .orElse("Invalid arguments.")
            .replaceFirst("positional parameter at index \\S+ \\((\\w+)\\)", "$1");
    String value = Optional.ofNullable(failure.getValue()).orElse("");
    ArgSpec argSpec = failure.getArgSpec();
    if (argSpec != null && failure.getValue() != null) {
      String name =
          argSpec instanceof OptionSpec option ? option.longestName() : argSpec.paramLabel();
      Class<?> type = argSpec.auxiliaryTypes()[0];
      if (type.isEnum()) {
        return "%s must be one of: %s."
            .formatted(name, String.join(", ", argSpec.completionCandidates()));
      }
      if (type == int.class || type == Long.class) { // Long comes from Optional<Long>.
        return name + (value.matches("\\d+") ? " is too large." : " must be a whole number.");
      }
      if (type == boolean.class) {
        return name
            + " doesn't take a value."
            + (name.equals("--version") ? versionHint(command()) : "");
      }
      if (type == URI.class) {
        return name + " must be a URL, such as https://vault-1.example.com:8200.";
      }
    }
    return value.isEmpty() || TimeConverter.isTimeOfDay(value)
        ? message
        : message.replaceAll("(?<!\\w)" + Pattern.quote(value) + "(?!\\w)", "...");
  }
}
