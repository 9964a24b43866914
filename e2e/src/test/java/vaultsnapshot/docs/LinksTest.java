package vaultsnapshot.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.manual.Page;

/** References to the project's own pages resolve. External URLs aren't checked. */
final class LinksTest {
  private static final Path PROJECT = Repository.ROOT;
  private static final Path INDEX = PROJECT.resolve("docs/README.md");

  /** Listed by name, because users keep snapshots and secrets in the project's directory. */
  private static final List<String> SOURCES =
      List.of(
          ".ci",
          ".github",
          ".gitignore",
          "CHANGELOG.md",
          "CONTRIBUTING.md",
          "README.md",
          "SECURITY.md",
          "bench",
          "cli/pom.xml",
          "cli/src/main",
          "cli/src/test/java",
          "cli/src/test/python",
          "demo",
          "docs",
          "drill",
          "e2e/pom.xml",
          "e2e/src/test/java",
          "e2e/src/test/python",
          "parent/pom.xml",
          "pom.xml",
          "replica.yaml",
          "src/main",
          "src/test/java",
          "src/test/python",
          "template.yaml",
          "terraform",
          "test",
          "tools",
          "vault-snapshot");

  private static final Pattern MARKDOWN_LINK = Pattern.compile("]\\((?!\\w+:)([^)#]*)#?([^)]*)\\)");
  private static final Pattern PAGE_PATH =
      Pattern.compile(
          "(?<![\\w/])(docs/[\\w/-]+\\.(?:md|svg)|(?:CHANGELOG|CONTRIBUTING|SECURITY)\\.md)(?:#([\\w-]+))?");
  private static final Pattern QUOTED_HEADING =
      Pattern.compile("\"([^\"\\\\\\n]+)\\\\?\" in (docs/[\\w/-]+\\.md)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

  /** The anchor is empty in a link to a whole file. */
  private record Link(Path source, Path target, String anchor) {
    boolean isBroken() {
      return !Files.exists(target) || !(anchor.isEmpty() || anchorsIn(target).contains(anchor));
    }

    @Override
    public String toString() {
      return "%s -> %s#%s"
          .formatted(PROJECT.relativize(source), PROJECT.relativize(target), anchor);
    }
  }

  @Test
  void markdownLinksResolve() throws IOException {
    assertResolve(sources(".md").flatMap(LinksTest::markdownLinks));
  }

  @Test
  void pathsInCodeScriptsAndTemplatesResolve() throws IOException {
    assertResolve(sources("").flatMap(LinksTest::pagePaths));
  }

  @Test
  void headingsThatMessagesQuoteExist() throws IOException {
    assertResolve(sources(".java").flatMap(LinksTest::quotedHeadings));
  }

  @Test
  void indexListsEveryPage() throws IOException {
    List<Path> listed = markdownLinks(INDEX).map(Link::target).toList();

    assertThat(Page.allIn("docs").stream().map(PROJECT::resolve))
        .filteredOn(page -> !page.equals(INDEX) && !listed.contains(page))
        .as("pages missing from the index")
        .isEmpty();
  }

  private static void assertResolve(Stream<Link> links) {
    assertThat(links).isNotEmpty().filteredOn(Link::isBroken).as("broken links").isEmpty();
  }

  private static Stream<Link> markdownLinks(Path page) {
    return MARKDOWN_LINK
        .matcher(withoutCodeBlocks(page))
        .results()
        .map(link -> {
          Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
          return new Link(page, target.normalize(), link.group(2));
        });
  }

  private static Stream<Link> pagePaths(Path file) {
    return PAGE_PATH
        .matcher(withLiteralsJoined(file))
        .results()
        .map(path ->
            new Link(file, PROJECT.resolve(path.group(1)), Objects.toString(path.group(2), "")));
  }

  private static Stream<Link> quotedHeadings(Path file) {
    return QUOTED_HEADING
        .matcher(withLiteralsJoined(file))
        .results()
        .map(quote -> new Link(file, PROJECT.resolve(quote.group(2)), anchorOf(quote.group(1))));
  }

  private static List<String> anchorsIn(Path page) {
    return HEADING
        .matcher(withoutCodeBlocks(page))
        .results()
        .map(heading -> anchorOf(heading.group(1)))
        .toList();
  }

  /** Derives the anchor as GitHub does. */
  private static String anchorOf(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  private static Stream<Path> sources(String suffix) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String source : SOURCES) {
      try (Stream<Path> tree = Files.walk(PROJECT.resolve(source))) {
        tree.filter(Files::isRegularFile).forEach(files::add);
      }
    }
    return files.stream()
        .filter(file -> file.toString().endsWith(suffix) && !file.toString().endsWith(".pyc"));
  }

  private static String withoutCodeBlocks(Path page) {
    return read(page).replaceAll("(?ms)^ *```.*?^ *```$", "");
  }

  /** A message can be split into several string literals at any point. */
  private static String withLiteralsJoined(Path file) {
    return read(file).replaceAll("\"\\s+\\+ \"", "");
  }

  private static String read(Path file) {
    // Unlike readString, this tolerates binary files.
    return Unchecked.get(() -> new String(Files.readAllBytes(file), UTF_8));
  }
}
