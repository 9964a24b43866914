package vaultsnapshot.lambda;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import vaultsnapshot.cli.CommandTree;

/** Lists each place of each command into which a person can paste a secret. */
public final class WrongPlaces {
  public static final String SECRET = "SECRET";

  /** With these arguments, a command gets as far as it can without changing a cluster. */
  private static final Map<String, List<String>> USUAL =
      Map.of(
          "recover", List.of("app/db", "--dry-run"),
          "undo", List.of("newest", "newest", "--dry-run"),
          "diff", List.of("newest", "newest"),
          "restore", List.of("newest", "--dry-run"),
          "open", List.of("no-such-snapshot"),
          "get", List.of("app/db"),
          "setup", List.of("--cluster-name", "a", "--dry-run"));

  /** In the test's JVM, these would change the profile of other tests. AwsLoginIT has them. */
  private static final Set<String> FOR_THE_PROCESS = Set.of("--profile", "--region");

  private WrongPlaces() {}

  public static List<List<String>> ofAllCommands() {
    List<List<String>> places = new ArrayList<>();
    add(CommandTree.commands().getCommandSpec(), places);
    return places;
  }

  private static void add(CommandSpec command, List<List<String>> places) {
    List<String> name = List.of(command.qualifiedName().split(" ", -1));
    name = name.subList(1, name.size());
    List<String> usual = USUAL.getOrDefault(command.name(), List.of());
    places.add(join(name, List.of(SECRET)));
    places.add(join(name, List.of("--token" + SECRET)));
    places.add(join(name, List.of("--key=" + SECRET)));
    for (int i = 0; i < usual.size(); i++) {
      List<String> changed = new ArrayList<>(usual);
      changed.set(i, SECRET);
      places.add(join(name, changed));
    }
    for (OptionSpec option : command.options()) {
      // The parser refuses the value of each flag in the same way, so one flag stands for all.
      boolean isOtherFlag = option.arity().max() == 0 && !option.longestName().equals("--json");
      if (!isOtherFlag && !FOR_THE_PROCESS.contains(option.longestName())) {
        places.add(join(join(name, usual), List.of(option.longestName() + "=" + SECRET)));
      }
    }
    command.subcommands().values().forEach(sub -> add(sub.getCommandSpec(), places));
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
