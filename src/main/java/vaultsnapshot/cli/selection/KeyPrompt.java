package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.StandardInput;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.seal.EnteredKeys;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Reads keys from standard input until they open something. On a terminal, it hides them and asks
 * for more after a mistake.
 *
 * @param keyName what to ask for, such as {@code unseal key}
 * @param thresholds the numbers of keys that can be enough, in ascending order; none for the single
 *     key of a static seal
 */
public record KeyPrompt(CommandContext context, String keyName, List<Integer> thresholds) {
  /** Returns what {@code opener} returns for the right keys. */
  public <T> T ask(EnteredKeys.Opener<T> opener) throws IOException, InterruptedException {
    boolean terminal = StandardInput.hide();
    boolean interrupted = false;
    try (EnteredKeys keys = new EnteredKeys(keyName, thresholds)) {
      return read(keys, opener, terminal);
    } catch (InterruptedException interruption) {
      interrupted = true;
      throw interruption;
    } finally {
      if (terminal) {
        // After Ctrl-C, a thread still waits for a line, and no other program could read before it.
        if (!interrupted) {
          StandardInput.discardUnread();
        }
        StandardInput.show();
      }
    }
  }

  private <T> T read(EnteredKeys keys, EnteredKeys.Opener<T> opener, boolean terminal)
      throws IOException, InterruptedException {
    String unreadable = "";
    String tried = "";
    for (int line = 1; true; line++) {
      if (terminal) {
        context.err().print("Enter " + keys.next() + " (hidden): ");
        context.err().flush();
      }
      byte[] text =
          StandardInput.readText(
              context.in(), keys.next() + ", each on its own line" + unreadable + tried);
      if (terminal) {
        context.err().println();
      }
      boolean blank = isBlank(text);
      Optional<String> problem = keys.add(text);
      if (problem.isPresent()) {
        if (!blank) {
          unreadable =
              ". Line %d contains no new %s. %s"
                  .formatted(line, keys.kind(), withoutPeriod(problem.get()));
        }
        if (terminal) {
          context.note("This can't be used as the next key. " + problem.get());
        }
      } else if (keys.areEnough()) {
        try {
          return keys.open(opener);
        } catch (WrongKeyException wrong) {
          String message =
              keyName.equals(SnapshotUnsealer.OWN_KEY)
                  ? "These aren't the cluster's present unseal keys. Check for typing errors."
                  : wrong.getMessage();
          if (terminal) {
            context.note(
                keys.mayNeedMore()
                    ? "These keys are too few for some spare keys, and the others didn't open the snapshot."
                    : message);
          } else if (keys.mayNeedMore()) {
            tried = ". " + withoutPeriod(message);
          } else {
            throw new ExplainedException(withoutPeriod(message) + unreadable + ".", wrong);
          }
        }
      }
    }
  }

  private static String withoutPeriod(String sentence) {
    return sentence.replaceFirst("[.]$", "");
  }

  /** Returns whether the line is empty or has only blanks, a byte order mark or the like. */
  private static boolean isBlank(byte[] line) {
    return IntStream.range(0, line.length).allMatch(i -> line[i] <= ' ');
  }
}
