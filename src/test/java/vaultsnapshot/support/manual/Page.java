package vaultsnapshot.support.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.support.Repository;

/** A user document, or one section of it. */
public record Page(String text) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```(\\w*)\\n(.*?)^ *```$");

  public static Page read(String file) throws IOException {
    return new Page(Files.readString(Repository.file(file)));
  }

  /** Returns the paths of the pages in a directory of the project and its subdirectories. */
  public static List<String> allIn(String folder) throws IOException {
    Path project = Repository.ROOT;
    try (Stream<Path> files = Files.walk(project.resolve(folder))) {
      return files
          .map(file -> project.relativize(file).toString())
          .filter(page -> page.endsWith(".md"))
          .sorted()
          .toList();
    }
  }

  /** Returns the section whose heading begins with this text. */
  public Page section(String heading) {
    return Stream.of(text.split("(?m)^#+ "))
        .filter(section -> section.startsWith(heading))
        .map(Page::new)
        .findFirst()
        .orElseThrow(() -> new AssertionError("No section '" + heading + "'"));
  }

  /** Returns all commands for a shell. */
  public String commands() {
    return blocks("sh");
  }

  /** Returns the commands for a shell, one text for each code block. */
  public List<String> commandBlocks() {
    return eachBlock("sh").toList();
  }

  /** Returns the first line for a shell that begins with this text. */
  public String command(String start) {
    return commands()
        .lines()
        .filter(line -> line.startsWith(start))
        .findFirst()
        .orElseThrow(() -> new AssertionError("No command '" + start + "'"));
  }

  /** Returns the first inline code that begins with this text. */
  public String inlineCode(String start) {
    return Pattern.compile("`(" + Pattern.quote(start) + "[^`]*)`")
        .matcher(text)
        .results()
        .map(code -> code.group(1))
        .findFirst()
        .orElseThrow(() -> new AssertionError("No code '" + start + "'"));
  }

  /** Returns the content of all code blocks in this language. */
  public String blocks(String language) {
    return eachBlock(language).collect(Collectors.joining());
  }

  private Stream<String> eachBlock(String language) {
    return BLOCK
        .matcher(text)
        .results()
        .filter(block -> block.group(2).equals(language))
        .map(block -> block.group(3).replaceAll("(?m)^" + block.group(1), ""));
  }
}
