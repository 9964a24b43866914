package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The unseal keys that the user entered for a snapshot. One can be wrong, and nothing shows which,
 * so {@link #open} tries all combinations.
 */
public final class EnteredKeys implements AutoCloseable {
  /** With more keys, trying all combinations would take too long. */
  private static final int MAX_KEYS = 12;

  /** No other form of a key is this long. */
  private static final int MIN_PGP_BYTES = 120;

  private final SealedSnapshot snapshot;
  private final int required;

  /** Whether a key in the server's configuration unseals the cluster. */
  private final boolean isStatic;

  private final List<byte[]> keys = new ArrayList<>();

  public EnteredKeys(SealedSnapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    this.isStatic = snapshot.seal().isStatic();
    this.required = isStatic ? 1 : snapshot.requiredUnsealKeys();
  }

  /** Adds the keys in this line and erases it. Returns why it contains no new one, if so. */
  public Optional<String> add(byte[] line) {
    List<byte[]> found = ShamirShares.findIn(line);
    // People also write a long key in groups.
    if (found.isEmpty()) {
      found = ShamirShares.findIn(removeBlanks(line));
    }
    byte[] decoded = decode(line);
    Arrays.fill(line, (byte) 0);
    if (found.isEmpty()) {
      // Secrets of Kubernetes contain the key's text in base64.
      found = ShamirShares.findIn(decoded);
    }
    Optional<String> problem = Optional.of(describeProblem(found, decoded));
    Arrays.fill(decoded, (byte) 0);
    // Only the single key of a cluster has no x coordinate at its end.
    found.removeIf(key -> key.length != (required == 1 ? 32 : 33));
    found.removeIf(key -> keys.stream().anyMatch(known -> Arrays.equals(known, key)));
    keys.addAll(found);
    while (keys.size() > Math.max(MAX_KEYS, required)) {
      Arrays.fill(keys.removeFirst(), (byte) 0);
    }
    return found.isEmpty() ? problem : Optional.empty();
  }

  /** Decodes the base64 after a name such as {@code unseal-key:}. */
  private static byte[] decode(byte[] line) {
    int start = line.length;
    while (start > 0 && line[start - 1] != ':') {
      start--;
    }
    byte[] value = Arrays.copyOfRange(line, start, line.length);
    try {
      return Base64.getMimeDecoder().decode(value);
    } catch (IllegalArgumentException notBase64) {
      return new byte[0];
    } finally {
      Arrays.fill(value, (byte) 0);
    }
  }

  private String describeProblem(List<byte[]> found, byte[] decoded) {
    if (found.stream().anyMatch(key -> keys.stream().anyMatch(old -> Arrays.equals(old, key)))) {
      return "It was entered before.";
    }
    if (!found.isEmpty()) {
      return isStatic
          ? "It is a recovery key, which can't open a snapshot. Enter the key in the server's configuration."
          : "It belongs to a cluster with another number of unseal keys.";
    }
    return decoded.length > MIN_PGP_BYTES
        ? "It is too long. If it is encrypted with PGP, decrypt its base64 form with 'base64 -d | gpg -d'."
        : "Enter the complete key, in hexadecimal or base64.";
  }

  /** Removes the blanks in {@code line} itself, so that no copy remains in memory. */
  private static byte[] removeBlanks(byte[] line) {
    int length = 0;
    for (byte next : line) {
      if (!Character.isWhitespace(next)) {
        line[length++] = next;
      }
    }
    Arrays.fill(line, length, line.length, (byte) ' ');
    return line;
  }

  /** Returns the name of the next key, such as "unseal key 2 of 3". */
  public String next(String keyName) {
    if (isStatic) {
      return keyName.replace("unseal key", "static seal key");
    }
    return keys.size() < required
        ? "%s %d of %d".formatted(keyName, keys.size() + 1, required)
        : keyName.startsWith("the ") ? "another of %ss".formatted(keyName) : "another " + keyName;
  }

  public boolean areEnough() {
    return keys.size() >= required;
  }

  /**
   * Decrypts the snapshot. The caller closes the result.
   *
   * @throws WrongKeyException if no combination of the keys opens it
   */
  public OpenSnapshot open() throws IOException {
    try {
      return open(List.of(), 0);
    } catch (WrongKeyException wrong) {
      throw isStatic
          ? new WrongKeyException(
              "This key doesn't open the snapshot. Enter the key that was in the server's configuration at that time, not a recovery key.")
          : wrong;
    }
  }

  /** Tries all combinations that begin with {@code chosen} and continue with later keys. */
  private OpenSnapshot open(List<byte[]> chosen, int next) throws IOException {
    if (chosen.size() == required) {
      return snapshot.unseal(chosen);
    }
    int last = keys.size() - required + chosen.size();
    for (int i = next; i < last; i++) {
      try {
        return open(with(chosen, keys.get(i)), i + 1);
      } catch (WrongKeyException otherCombination) {
        // The next combination follows.
      }
    }
    return open(with(chosen, keys.get(last)), last + 1);
  }

  private static List<byte[]> with(List<byte[]> chosen, byte[] key) {
    List<byte[]> more = new ArrayList<>(chosen);
    more.add(key);
    return more;
  }

  /** Erases the keys. */
  @Override
  public void close() {
    keys.forEach(key -> Arrays.fill(key, (byte) 0));
    keys.clear();
  }
}
