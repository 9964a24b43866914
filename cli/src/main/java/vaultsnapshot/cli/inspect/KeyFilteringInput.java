package vaultsnapshot.cli.inspect;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.apache.commons.io.input.ProxyInputStream;
import vaultsnapshot.core.config.SecretLookalikes;
import vaultsnapshot.recovery.snapshot.seal.KeyLine;

/**
 * The standard input of {@code open}. The key prompt reads its first lines, and the child process
 * gets the rest. A script may send more keys than the prompt needs, or all the output of {@code
 * vault operator init}, so lines with a key or a token are withheld.
 */
@SuppressWarnings("InputStreamSlowMultibyteRead") // Both readers take one byte at a time.
final class KeyFilteringInput extends ProxyInputStream {
  /** A longer line is checked and forwarded in parts, so that it can't fill the memory. */
  private static final int MAX_PART_BYTES = 64 << 10;

  /**
   * Matches one value with at most a label and punctuation, such as "Unseal Key 1: KEY". It doesn't
   * match "NAME=VALUE", which a script would miss.
   */
  private static final Pattern ONLY_A_VALUE =
      Pattern.compile("\\W*+(?:[\\w -]++[\"']?\\s*+:)?\\W*+[\\w+/.-]++[^\\w(]*+");

  /**
   * Matches a command that runs its standard input as a script, such as "sh -e". Arguments for the
   * script follow a shell's "-s", or Python's "-".
   */
  private static final Pattern INTERPRETER =
      Pattern.compile(
          """
          (?x) (\\S*/)?
          ( (ba|da|k|z)?sh (\\ -[\\w-]*|\\ pipefail)* (\\ -\\w*s\\w*\\ .*)?
          | python[\\d.]*  (\\ -\\w*)*                (\\ -\\ .*)?          )
          """);

  private final NavigableSet<Long> withheldLineNumbers = new ConcurrentSkipListSet<>();
  private long endedLineCount;
  private boolean hasScriptBegun;
  private volatile boolean hasReplacedLine;

  KeyFilteringInput(InputStream in) {
    super(in);
  }

  /** Counts the lines, including those of the key prompt. */
  @Override
  public int read() throws IOException {
    int nextByte = super.read();
    if (nextByte == '\n') {
      endedLineCount++;
    }
    return nextByte;
  }

  /**
   * Forwarding consumes the input, even if the command never reads it. Unless the keys or a script
   * come from there, it may be that of a loop around {@code open}, whose next turns must still run.
   */
  boolean isMeantFor(List<String> command) {
    return endedLineCount > 0 || runsInput(command);
  }

  /** Without "set -e", a shell goes on after a replaced step, and can exit with 0. */
  boolean hasWithheldStepOf(List<String> command) {
    return hasReplacedLine && runsInput(command);
  }

  private static boolean runsInput(List<String> command) {
    return INTERPRETER.matcher(String.join(" ", command)).matches();
  }

  /** Forwards on another thread, because the child process may exit before the input ends. */
  void startForwardingTo(OutputStream child) {
    Thread.ofPlatform().daemon().name("forwarded-input").start(() -> forwardTo(child));
  }

  List<Long> withheldLineNumbers() {
    return List.copyOf(withheldLineNumbers);
  }

  private void forwardTo(OutputStream child) {
    try (child) {
      while (true) {
        long lineNumber = endedLineCount + 1;
        byte[] line = readLine();
        if (line.length == 0) {
          return;
        }
        // In UTF-16, as PowerShell writes it, every second byte is 0.
        String text = new String(line, ISO_8859_1).replace("\0", "");
        if (hasSecret(text)) {
          withheldLineNumbers.add(lineNumber);
          if (isSurplusKey(text)) {
            continue;
          }
          // It may be a step of a restore test, such as one that compares a checksum. That must
          // fail rather than vanish, so it becomes a command that doesn't exist.
          hasReplacedLine = true;
          line = ("withheld_line_" + lineNumber + "\n").getBytes(ISO_8859_1);
        }
        hasScriptBegun |= !text.isBlank() && !text.stripLeading().startsWith("#");
        child.write(line);
        child.flush();
      }
    } catch (IOException closed) {
      // The child process has closed its input or exited, so it wants no more.
    }
  }

  /** Keeps the line break. The result is empty at the end of the input. */
  private byte[] readLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int nextByte = read(); nextByte >= 0; nextByte = read()) {
      line.write(nextByte);
      if (nextByte == '\n' || line.size() == MAX_PART_BYTES) {
        break;
      }
    }
    return line.toByteArray();
  }

  /** Keys that the prompt didn't need come before the script. */
  private boolean isSurplusKey(String line) {
    return !hasScriptBegun && ONLY_A_VALUE.matcher(line).matches();
  }

  private static boolean hasSecret(String text) {
    // The prompt tries any text of a key's length, even a command with a long path. So a line must
    // also look random, or a step of a restore test would be withheld.
    return SecretLookalikes.hasToken(text)
        || (KeyLine.hasKey(text.getBytes(ISO_8859_1))
            && !SecretLookalikes.findTokensAndKeys(text.replaceAll("\\s", "")).isEmpty());
  }
}
