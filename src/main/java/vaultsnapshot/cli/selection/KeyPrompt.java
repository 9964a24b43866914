package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.InputEndedException;
import vaultsnapshot.cli.terminal.StandardInput;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.seal.EnteredKeys;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Reads keys from standard input until they open something. On a terminal, it hides them and asks
 * for more after a mistake.
 */
public record KeyPrompt(CommandContext context, KeyRequest request) {
  /** Returns what {@code opener} returns for the right keys. */
  public <T> T ask(EnteredKeys.Opener<T> opener) throws IOException, InterruptedException {
    return askHidden(opener, false).orElseThrow();
  }

  /** Like {@link #ask}, but returns nothing after an empty line or at the end of the input. */
  <T> Optional<T> askOrSkip(EnteredKeys.Opener<T> opener) throws IOException, InterruptedException {
    return askHidden(opener, true);
  }

  private <T> Optional<T> askHidden(EnteredKeys.Opener<T> opener, boolean maySkip)
      throws IOException, InterruptedException {
    boolean terminal = StandardInput.hide();
    boolean interrupted = false;
    try (EnteredKeys keys = new EnteredKeys(request)) {
      return read(keys, opener, terminal, maySkip);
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

  private <T> Optional<T> read(
      EnteredKeys keys, EnteredKeys.Opener<T> opener, boolean terminal, boolean maySkip)
      throws IOException, InterruptedException {
    String unreadable = "";
    String tried = "";
    for (int line = 1; true; line++) {
      if (terminal) {
        context.err().print("Enter " + next(keys) + " (hidden): ");
        context.err().flush();
      }
      byte[] text = readLine(next(keys), unreadable + tried, maySkip);
      if (terminal) {
        context.err().println();
      }
      boolean blank = isBlank(text);
      if (blank && maySkip) {
        return Optional.empty();
      }
      Optional<String> problem = keys.add(text);
      if (problem.isPresent()) {
        if (!blank) {
          unreadable =
              "The key on line %d wasn't accepted. %s.\n"
                  .formatted(line, withoutPeriod(problem.get()));
        }
        if (terminal) {
          context.note("Key not accepted. " + problem.get());
        }
      } else if (keys.areEnough()) {
        try {
          return Optional.of(keys.open(opener));
        } catch (WrongKeyException wrong) {
          String message = explain(wrong);
          if (terminal) {
            context.note(
                keys.mayNeedMore()
                    ? "The recovery keys entered so far don't decrypt the snapshot, but you may not have reached their threshold yet. Enter another one."
                    : message);
          } else if (keys.mayNeedMore()) {
            tried = withoutPeriod(message) + ". ";
          } else {
            throw new ExplainedException(
                (withoutPeriod(message) + ". " + unreadable).strip(), wrong);
          }
        }
      }
    }
  }

  private byte[] readLine(String expected, String earlierProblems, boolean mayEnd)
      throws IOException, InterruptedException {
    try {
      return StandardInput.readText(context.in(), expected + ". Pass one key per line");
    } catch (ExplainedException ended) {
      if (mayEnd) {
        return new byte[0];
      }
      throw ended instanceof InputEndedException end ? end.after(earlierProblems) : ended;
    }
  }

  /** Returns the name of the next key, such as "unseal key 2 of 3". */
  private String next(EnteredKeys keys) {
    String name =
        switch (request.owner()) {
          case OBVIOUS -> request.noun();
          case SNAPSHOT -> "the snapshot's " + request.noun();
          case RUNNING_CLUSTER -> "the cluster's own " + request.noun();
        };
    if (request.kind() == KeyRequest.Kind.STATIC) {
      return "%s '%s'".formatted(name, Printable.line(request.staticKeyId()));
    }
    String required =
        request.thresholds().stream()
            .filter(count -> count > keys.count())
            .map(String::valueOf)
            .collect(Collectors.joining(" or "));
    if (!required.isEmpty()) {
      return "%s %d of %s".formatted(name, keys.count() + 1, required);
    }
    return request.owner() == KeyRequest.Owner.OBVIOUS
        ? "another " + name
        : "another of " + name + "s";
  }

  private String explain(WrongKeyException wrong) {
    if (request.owner() == KeyRequest.Owner.RUNNING_CLUSTER
        && request.kind() == KeyRequest.Kind.UNSEAL) {
      return "These aren't the cluster's current unseal keys. Check for typos.";
    }
    return wrong.getMessage();
  }

  private static String withoutPeriod(String sentence) {
    return sentence.replaceFirst("[.]$", "");
  }

  /** Returns whether the line is empty or has only blanks, a byte order mark or the like. */
  private static boolean isBlank(byte[] line) {
    return IntStream.range(0, line.length).allMatch(i -> line[i] <= ' ');
  }
}
