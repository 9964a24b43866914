package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.cli.terminal.Layout;

final class SectionTest {
  private static final Layout TERMINAL = new Layout(80);

  private static Section secrets(int folders) {
    Section section = new Section("Comes back");
    IntStream.range(0, 300)
        .forEach(i -> section.add("secret/app/%d/%d".formatted(i % folders, i), List.of()));
    return section;
  }

  @Test
  void fewGroupsStayVisibleAmongManyUsers() {
    Section section = Section.ofAccess(false);
    IntStream.range(0, 30)
        .forEach(number ->
            section.add("auth/userpass/users/u" + number, List.of("comes back", "own " + number)));
    List.of("dev", "ops")
        .forEach(name -> section.add("identity/group/name/" + name, List.of("members +ivan")));

    assertThat(section.text(new Folding(3)))
        .contains(
            "dev: members +ivan",
            "ops: members +ivan",
            "auth/userpass/users/ (30 items): comes back\n",
            "32 items in all",
            "--all")
        .doesNotContain("u29");
    assertThat(section.text(Folding.NONE)).contains("u29: comes back").doesNotContain("--all");
  }

  @Test
  void deepestFoldersThatFitAreShown() {
    assertThat(secrets(2).text(new Folding(20)))
        .isEqualTo(
            """
            Comes back
              secret/app/0/ (150 items)
              secret/app/1/ (150 items)
              300 items in all. To see each, add --all.
            """);
    assertThat(secrets(100).text(new Folding(20)))
        .contains("  secret/app/ (300 items)\n  300 items");
  }

  @Test
  void lostValuesAreCountedHoweverShortTheListIs() {
    Section section = secrets(2);
    section.markIrreversible("secret/app/0/0");

    assertThat(section.text(new Folding(0)))
        .isEqualTo(
            "Comes back\n  300 items in all. For 1, the present value is lost for good. To see each, add --all.\n");
  }

  @Test
  void anyListsFitOnAScreen() {
    Random random = new Random(1);
    for (int round = 0; round < 30; round++) {
      List<Section> sections = Stream.generate(() -> randomSection(random)).limit(8).toList();
      Function<Folding, String> text =
          folding ->
              sections.stream().map(section -> section.text(folding)).collect(Collectors.joining());

      String shown = text.apply(Folding.toFit(TERMINAL, Folding.PLAN_LINES, text));

      assertThat(TERMINAL.wrap(shown).lines()).hasSizeLessThanOrEqualTo(Folding.PLAN_LINES);
    }
  }

  private static Section randomSection(Random random) {
    Section section = new Section("Title");
    for (int paths = random.nextInt(1 << random.nextInt(9)); paths > 0; paths--) {
      String path = "engine%d/folder%d/%d".formatted(random.nextInt(30), random.nextInt(3), paths);
      section.add(path, List.of("change members" + " +somebody".repeat(random.nextInt(300))));
      section.advise(path, List.of("one way out", "another one"));
    }
    return section;
  }
}
