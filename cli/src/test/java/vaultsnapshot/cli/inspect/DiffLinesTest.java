package vaultsnapshot.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.approval.PathsFile;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.commands.Contexts;

final class DiffLinesTest {
  private static final List<String> PARTS =
      List.of(
          "a",
          "/",
          " ",
          "  ",
          "'",
          "\"",
          "\\",
          "$",
          "\n",
          "\t",
          "\u00a0",
          "\u202e",
          "\u200b",
          "\u001b[0m",
          "#",
          "+",
          "-",
          "...",
          "[pause]",
          "%s",
          "x".repeat(40));

  private final Random random = Seed.random();

  private String name() {
    return random
        .ints(1 + random.nextInt(6), 0, PARTS.size())
        .mapToObj(PARTS::get)
        .collect(Collectors.joining());
  }

  private ChangedItem changeAt(String path) {
    Change change =
        new Change(
            random.nextBoolean() ? Change.Kind.DELETED : Change.Kind.CHANGED,
            path,
            Change.Subject.ITEM,
            random.nextBoolean() ? List.of() : List.of(FieldChange.of(name(), false)),
            Optional.empty(),
            Optional.empty(),
            random.nextBoolean(),
            Optional.of(Instant.EPOCH).filter(_ -> random.nextBoolean()));
    return new ChangedItem(
        change,
        null,
        Set.of(),
        Set.of(path),
        Optional.of(new ChangedItem.PolicyTexts(name(), name())));
  }

  @Test
  void eachPrintedLineParsesBackToItsPath() throws IOException {
    // A path that ends in two slashes is refused, because it would select everything under it.
    List<String> paths =
        Stream.generate(this::name)
            .filter(name -> !name.stripTrailing().endsWith("//"))
            .distinct()
            .limit(1_000)
            .toList();
    SnapshotDiff diff =
        new SnapshotDiff(
            Instant.EPOCH,
            Instant.EPOCH,
            paths.stream().map(this::changeAt).toList(),
            0,
            0,
            0,
            Map.of(),
            false,
            false,
            false,
            false,
            List.of(),
            List.of());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    CommandContext context =
        Contexts.of(
            Map.of(),
            InputStream.nullInputStream(),
            new SafeOutput(out),
            new SafeOutput(OutputStream.nullOutputStream()),
            false,
            InstantSource.system());

    new DiffPrinter(
            context,
            /* printsJson= */ false,
            /* showsPatch= */ true,
            new DiffAdvice(context, DiffScope.EVERYTHING, Optional.empty(), Set.of()))
        .print(
            new Comparison(
                "a", "b", Instant.EPOCH, Instant.EPOCH, diff, Map.of(), Optional.empty()),
            "a");

    assertThat(PathsFile.parse(out.toString(StandardCharsets.UTF_8)))
        .map(RequestedPath::path)
        .isEqualTo(paths);
  }
}
