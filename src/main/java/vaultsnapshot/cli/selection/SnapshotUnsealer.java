package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.StandardInput;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.contents.EnteredKeys;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.Seal;
import vaultsnapshot.recovery.contents.SealKeyUnwrapper;
import vaultsnapshot.recovery.contents.SealServices;
import vaultsnapshot.recovery.contents.SealedSnapshot;
import vaultsnapshot.recovery.contents.WrongKeyException;

/**
 * Decrypts the snapshots of one command with the keys that unseal their clusters. It asks for keys
 * only if the last ones don't fit. Closing it erases them.
 */
public final class SnapshotUnsealer implements AutoCloseable {
  /** Asks for the keys of the cluster whose data is replaced, not for those of the snapshot. */
  public static final String OWN_KEY = "the cluster's own unseal key";

  private final CommandContext context;
  private final Set<String> shownKeys = new HashSet<>();
  private final SealServices services = new SealServices(this::showKey);
  private List<byte[]> lastKeys = List.of();

  public SnapshotUnsealer(CommandContext context) {
    this.context = context;
  }

  /** Decrypts a command's only snapshot. The caller closes it. */
  public static OpenSnapshot unseal(CommandContext context, SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    try (SnapshotUnsealer unsealer = new SnapshotUnsealer(context)) {
      return unsealer.unseal(snapshot, "unseal key");
    }
  }

  /**
   * Decrypts a snapshot. The caller closes it.
   *
   * @param keyName what to ask for, such as {@code unseal key}
   */
  public OpenSnapshot unseal(SealedSnapshot snapshot, String keyName)
      throws IOException, InterruptedException {
    if (!lastKeys.isEmpty() && snapshot.seal().hasEnteredKeys()) {
      try {
        return snapshot.unseal(lastKeys);
      } catch (WrongKeyException otherKeys) {
        // The user enters them.
      }
    }
    Seal seal = snapshot.seal();
    OpenSnapshot opened =
        seal.hasEnteredKeys()
            ? unsealWithEnteredKeys(context, snapshot, keyName)
            : snapshot.unseal(services.of(seal).orElseThrow(() -> unsupported(seal)));
    if (!opened.isAuthentic()) {
      context.note(
          "The snapshot's checksums are sealed with another KMS key than its data. If the cluster never had both keys, the snapshot is forged.");
    }
    close();
    lastKeys = opened.unsealKeys().stream().map(byte[]::clone).toList();
    return opened;
  }

  private static ExplainedException unsupported(Seal seal) {
    return new ExplainedException(
        "The snapshot can't be decrypted, because its cluster uses the seal '%s'. Only %s are supported."
            .formatted(Printable.line(seal.type()), SealServices.SUPPORTED));
  }

  /**
   * Decrypts an older snapshot of a cluster with its present keys, also after a rekey. The caller
   * closes it.
   */
  public OpenSnapshot unsealWith(SealedSnapshot older, OpenSnapshot present) throws IOException {
    OpenSnapshot opened =
        older.unsealWith(
            present, services.of(older.seal()).orElseGet(SealKeyUnwrapper::unavailable));
    if (!opened.isAuthentic()) {
      context.note(
          Printable.line(
              "The snapshot names the seal '%s', whose key isn't available. If the cluster never had that seal and key, the snapshot is forged."
                  .formatted((older.sealType() + " " + older.seal().keyId()).strip())));
    }
    return opened;
  }

  /** Returns whether the user's credentials open snapshots with this seal. */
  public boolean opensWithoutAsking(Seal seal) {
    return services.opens(seal);
  }

  /** The name comes from the archive, so the user must check that it's the cluster's key. */
  private void showKey(String name) {
    if (shownKeys.add(name)) {
      context.note("Decrypting with " + Printable.line(name));
    }
  }

  @Override
  public void close() {
    lastKeys.forEach(key -> Arrays.fill(key, (byte) 0));
    lastKeys = List.of();
  }

  private static OpenSnapshot unsealWithEnteredKeys(
      CommandContext context, SealedSnapshot snapshot, String keyName)
      throws IOException, InterruptedException {
    boolean terminal = StandardInput.hide();
    boolean interrupted = false;
    try (EnteredKeys keys = new EnteredKeys(snapshot)) {
      String unreadable = "";
      for (int line = 1; true; line++) {
        String name = keys.next(keyName);
        if (terminal) {
          context.err().print("Enter " + name + " (hidden): ");
          context.err().flush();
        }
        byte[] text =
            StandardInput.readText(context.in(), name + ", each on its own line" + unreadable);
        if (terminal) {
          context.err().println();
        }
        boolean blank = isBlank(text);
        Optional<String> problem = keys.add(text);
        if (problem.isPresent()) {
          if (!blank) {
            unreadable =
                ". Line %d contains no new unseal key. %s"
                    .formatted(line, problem.get().replaceFirst("[.]$", ""));
          }
          if (terminal) {
            context.note("This can't be used as the next key. " + problem.get());
          }
        } else if (keys.areEnough()) {
          try {
            return keys.open();
          } catch (WrongKeyException wrong) {
            String message =
                keyName.equals(OWN_KEY)
                    ? "These aren't the cluster's present unseal keys. Check for typing errors."
                    : wrong.getMessage();
            if (!terminal) {
              throw new ExplainedException(
                  message.replaceFirst("[.]$", "") + unreadable + ".", wrong);
            }
            context.note(message);
          }
        }
      }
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

  /** Returns whether the line is empty or has only blanks, a byte order mark or the like. */
  private static boolean isBlank(byte[] line) {
    return IntStream.range(0, line.length).allMatch(i -> line[i] <= ' ');
  }
}
