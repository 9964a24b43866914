package vaultsnapshot.cli.terminal;

import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Wraps standard output or standard error. If the stream is redirected while a person answers
 * prompts on a terminal, the text since the last prompt is repeated on that terminal, so that they
 * can see what they are answering.
 */
public final class PromptRepeater extends FilterOutputStream {
  /** On only for commands that may change the cluster. Others can print gigabytes, or secrets. */
  private static volatile boolean isRecording;

  private final ByteArrayOutputStream bytesSinceLastQuestion = new ByteArrayOutputStream();
  private final int descriptor;

  /** The descriptor is 1 for standard output, and 2 for standard error. */
  public PromptRepeater(OutputStream out, int descriptor) {
    super(out);
    this.descriptor = descriptor;
  }

  public static void startRecording() {
    isRecording = true;
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (isRecording) {
      bytesSinceLastQuestion.write(bytes, offset, length);
    }
    out.write(bytes, offset, length);
  }

  /** Repeats the question that was just printed, and the text before it, on the terminal. */
  public static void repeatPromptIfRedirected(OutputStream stream) {
    if (stream instanceof SafeOutput safeOutput) {
      repeatPromptIfRedirected(safeOutput.unfiltered());
    } else if (stream instanceof PromptRepeater repeater) {
      repeater.repeatOnTerminal();
    }
  }

  private void repeatOnTerminal() {
    try {
      if (TerminalProbe.isTerminal(TerminalProbe.STDIN) && !TerminalProbe.isTerminal(descriptor)) {
        Files.write(
            Path.of("/dev/tty"), bytesSinceLastQuestion.toByteArray(), StandardOpenOption.WRITE);
      }
    } catch (IOException noTerminal) {
      // Without a shell or a controlling terminal, assume that a script is running.
    }
    bytesSinceLastQuestion.reset();
  }
}
