package vaultsnapshot.cli.plan.suggest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.suggest.SuggestedCommand.Flag;
import vaultsnapshot.cli.recover.RecoverCommand;
import vaultsnapshot.cli.selection.RelativeTimeConverter;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.cli.undo.UndoCommand;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.Contexts;
import vaultsnapshot.support.servers.WorkFolder;

/**
 * Derives random commands from random runs, lets bash split the printed lines, and parses them with
 * the real commands. {@code -Dseed} selects other runs.
 */
final class SuggestionRoundTripTest {
  private static final int RUNS = 400;
  private static final List<String> MOUNTS =
      List.of(
          "kv/",
          "kv/app/",
          "-kv/",
          "@kv/",
          " kv/",
          "my kv/",
          "identity/group/name/",
          "identity/entity/name/");
  private static final List<String> NAMES =
      List.of(
          "",
          "",
          "a",
          "b",
          "app",
          "it's",
          "\"$(x)\"",
          "--exact",
          "a b ",
          "/a",
          "müller\n",
          "*",
          "x y\\".repeat(15));

  private final long seed = Long.getLong("seed", 1);
  private final Random random = new Random(seed);
  private String namespace = "";

  private record Printed(String namespace, SuggestedCommand command, String line) {}

  @Test
  void printedCommandsParseAsTheSameValue() throws Exception {
    List<Printed> all = new ArrayList<>();
    for (int i = 0; i < RUNS; i++) {
      namespace = pick(List.of("", "", "team", "team/a b"));
      CommandRenderer renderer =
          new CommandRenderer(
              "words",
              namespace,
              Map.of(),
              false,
              "",
              "",
              pick(List.of(2, 8)),
              pick(List.of(Optional.empty(), Optional.of(Path.of("my key")))));
      Optional<SuggestedCommand> command = Optional.of(random.nextBoolean() ? recover() : undo());
      for (int steps = 1 + random.nextInt(2); steps > 0; steps--) {
        command = command.flatMap(this::derive);
      }
      command.ifPresent(value ->
          renderer.render(value).ifPresent(line -> all.add(new Printed(namespace, value, line))));
    }

    List<String> split = splitInBash(all);

    assertThat(all).hasSizeGreaterThan(RUNS / 4).hasSameSizeAs(split);
    for (int i = 0; i < all.size(); i++) {
      assertThat(parse(List.of(split.get(i).split("\0", -1))))
          .as("seed %d: %s", seed, all.get(i).line())
          .isEqualTo(all.get(i).command());
    }
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private FullPath path() {
    String home = random.nextInt(20) == 0 ? "" : namespace;
    return FullPath.of(home, pick(MOUNTS) + pick(NAMES));
  }

  private FullPath item() {
    return Stream.generate(this::path)
        .filter(path -> !path.endsWithSlash())
        .findFirst()
        .orElseThrow();
  }

  private List<FullPath> paths(int least) {
    return Stream.generate(this::path).limit(least + (long) random.nextInt(2)).distinct().toList();
  }

  private static List<String> texts(List<FullPath> paths) {
    return paths.stream().map(FullPath::text).toList();
  }

  private SuggestedCommand recover() {
    int form = random.nextInt(6);
    String item = item().text();
    List<RequestedPath> paths =
        switch (form) {
          case 0 -> List.of(new RequestedPath(item, item + "-copy", false));
          case 1 -> List.of(RequestedPath.of(FullPath.of(namespace, "kv/a").text()));
          default -> paths(1).stream().map(path -> RequestedPath.of(path.text())).toList();
        };
    List<RecoverOption> options =
        Stream.of(RecoverOption.values())
            .filter(each -> random.nextInt(4) == 0 && (form > 1 || each != RecoverOption.WHOLE))
            .toList();
    boolean oldCredentials = options.contains(RecoverOption.OVERWRITE) && random.nextBoolean();
    return SuggestedRecover.of(
        new RecoverArguments(
            paths,
            texts(paths(0)),
            paths,
            oldCredentials ? paths : List.of(),
            Optional.of(3L).filter(_ -> form == 1),
            options,
            KvChoice.WHOLE_VALUE),
        pick(List.of("a.snap", "s3://b/it's.snap")),
        Set.of());
  }

  private SuggestedCommand undo() {
    return SuggestedUndo.of(
        new UndoArguments(
            texts(paths(0)),
            List.of(),
            texts(paths(0)),
            texts(paths(0)),
            random.nextBoolean(),
            TimeWindow.UNLIMITED,
            Optional.empty(),
            Optional.empty()),
        pick(List.of("2026-11-22T13:40Z", "my file.snap")),
        pick(List.of(Optional.empty(), Optional.of("2026-11-22T13:45Z"))),
        Exclusions.of(Set.copyOf(paths(0)), Set.of()));
  }

  private Optional<SuggestedCommand> derive(SuggestedCommand command) {
    Flag[] flags =
        pick(List.of(
                List.<Flag>of(),
                List.of(Flag.EXACT),
                List.of(Flag.WHOLE),
                List.of(Flag.OVERWRITE),
                List.of(Flag.OVERWRITE, Flag.OLD_CREDENTIALS)))
            .toArray(Flag[]::new);
    FullPath item = item();
    return switch (random.nextInt(7)) {
      case 0 -> command.tryRepeat(flags);
      case 1 -> command.excluding(paths(1));
      case 2 -> command.asRecoverOfSnapshotPaths(paths(1), flags);
      case 3 -> command.asRecoverOfPlanPaths(paths(1), flags);
      case 4 -> command.including(paths(1));
      case 5 -> command.asRecoverTo(item, item.append("-recovered"));
      default ->
          switch (command) {
            case SuggestedRecover recover -> recover.interactiveUndo();
            case SuggestedUndo undo ->
                undo.withAddedOldCredentials(paths(0))
                    .limitedTo(paths(1), _ -> random.nextBoolean())
                    .map(SuggestedCommand.class::cast);
          };
    };
  }

  /** Returns the namespace and the arguments of each line, separated by NUL. */
  private static List<String> splitInBash(List<Printed> all)
      throws IOException, InterruptedException {
    String script =
        "words() { printf %s \"$VAULT_NAMESPACE\"; printf '\\0%s' \"$@\"; printf '\\1'; }"
            + all.stream().map(Printed::line).collect(Collectors.joining("", "", "\n"));
    try (WorkFolder folder = WorkFolder.temporary("suggestions")) {
      ProcessBuilder builder =
          new ProcessBuilder("bash", Files.writeString(folder.resolve("lines"), script).toString());
      builder.environment().remove("VAULT_NAMESPACE");
      Process bash = builder.start();
      String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(bash.waitFor()).isZero();
      return List.of(output.split("\1"));
    }
  }

  private static SuggestedCommand parse(List<String> words) throws InvalidInputException {
    CommandContext context =
        Contexts.of(
            Map.of("VAULT_NAMESPACE", words.getFirst()),
            InputStream.nullInputStream(),
            new SafeOutput(OutputStream.nullOutputStream()),
            new SafeOutput(OutputStream.nullOutputStream()),
            /* isInteractive= */ true,
            InstantSource.system());
    boolean isUndo = words.get(1).equals("undo");
    Object command = isUndo ? new UndoCommand(context) : new RecoverCommand(context);
    ParseResult parsed =
        new CommandLine(command, RelativeTimeConverter.factory(context.clock()))
            .parseArgs(words.subList(2, words.size()).toArray(String[]::new));
    return command instanceof UndoCommand undo
        ? SuggestedUndo.of(
            undo.resolveArguments(),
            parsed.matchedPositionalValue(0, ""),
            parsed.matchedPositionalValue(1, Optional.empty()),
            Exclusions.NONE)
        : SuggestedRecover.of(
            ((RecoverCommand) command).readArguments(),
            parsed.matchedOptionValue("--snapshot", ""),
            Set.of());
  }
}
