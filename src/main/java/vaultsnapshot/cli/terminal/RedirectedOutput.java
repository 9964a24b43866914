package vaultsnapshot.cli.terminal;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Standard output or standard error. If it is redirected while a person types the answers, its text
 * is repeated on their terminal before each question.
 */
public final class RedirectedOutput extends FilterOutputStream {
  /** Only commands that prompt buffer their output. Others can print gigabytes, or secrets. */
  private static volatile boolean isKeeping;

  private final ByteArrayOutputStream sinceLastQuestion = new ByteArrayOutputStream();
  private final int descriptor;

  /**
   * @param descriptor 1 for standard output, 2 for standard error
   */
  public RedirectedOutput(OutputStream out, int descriptor) {
    super(out);
    this.descriptor = descriptor;
  }

  public static void startKeeping() {
    isKeeping = true;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (isKeeping) {
      sinceLastQuestion.write(bytes, offset, length);
    }
    out.write(bytes, offset, length);
  }

  /** Call this method after printing a question to this stream. */
  public static void showQuestion(OutputStream stream) throws InterruptedException {
    if (stream instanceof SafeOutput safe) {
      showQuestion(safe.target());
    } else if (stream instanceof RedirectedOutput unseen) {
      unseen.repeatOnTerminal();
    }
  }

  private void repeatOnTerminal() throws InterruptedException {
    // Java only knows whether standard input and standard output are both terminals.
    ProcessBuilder test =
        new ProcessBuilder("sh", "-c", "test -t 0 && ! test -t " + descriptor).inheritIO();
    test.environment().clear();
    try {
      if (test.start().waitFor() == 0) {
        Files.write(Path.of("/dev/tty"), sinceLastQuestion.toByteArray(), StandardOpenOption.WRITE);
      }
    } catch (IOException noTerminal) {
      // Without a shell or a controlling terminal, this is a script.
    }
    sinceLastQuestion.reset();
  }
}
