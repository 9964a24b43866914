package vaultsnapshot.support.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.cli.Commands;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.cli.terminal.SafeOutput;
import vaultsnapshot.support.shell.Terminal;

/**
 * A terminal in the test's JVM, at which a person enters the unseal keys and agrees to everything.
 */
public record AttendedTerminal(
    Layout.TerminalSize size, Map<String, String> variables, Path directory, List<String> keys) {

  private static final Pattern HOST = Pattern.compile("host\\s+name\\s+\\((\\S+)\\): \\z");

  /** Ends a dialog that would go on forever. */
  private static final int MAX_ANSWERS = 10;

  /**
   * The outcome of one command.
   *
   * @param screen what is left once the status line is erased, with the answers
   * @param answerCount the number of answers, apart from keys
   */
  public record Session(String screen, int answerCount, int exitCode) {}

  public Session run(String... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Person person = new Person(output, keys);
    Layout layout = new Layout(size.columns(), size);
    int exitCode =
        new Commands(
                Contexts.of(
                        variables,
                        person,
                        new SafeOutput(output),
                        new SafeOutput(output),
                        /* isInteractive= */ true,
                        InstantSource.system())
                    .withLayouts(new Layout.StreamLayouts(layout, layout, /* areMerged= */ true))
                    .withWorkingDirectory(directory))
            .run(arguments);
    return new Session(Terminal.screenOf(output.toString(UTF_8)), person.answerCount, exitCode);
  }

  private static final class Person extends InputStream {
    private final ByteArrayOutputStream screen;
    private final List<String> keys;
    private ByteArrayInputStream line = new ByteArrayInputStream(new byte[0]);
    private int answerCount;
    private int keyCount;

    Person(ByteArrayOutputStream screen, List<String> keys) {
      this.screen = screen;
      this.keys = keys;
    }

    @Override
    public int read() {
      return nextLineIfNeeded().read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
      return nextLineIfNeeded().read(bytes, offset, length);
    }

    private ByteArrayInputStream nextLineIfNeeded() {
      if (line.available() == 0 && answerCount + keyCount < MAX_ANSWERS) {
        line = new ByteArrayInputStream((answer() + "\n").getBytes(UTF_8));
      }
      return line;
    }

    private String answer() {
      String text = screen.toString(UTF_8);
      // Keys get a prompt only on a real terminal.
      if (!text.endsWith("] ") && !text.endsWith(": ")) {
        return keys.get(keyCount++ % keys.size());
      }
      Matcher host = HOST.matcher(text);
      String answer = host.find() ? host.group(1) : "y";
      answerCount++;
      screen.writeBytes((answer + "\n").getBytes(UTF_8));
      return answer;
    }
  }
}
