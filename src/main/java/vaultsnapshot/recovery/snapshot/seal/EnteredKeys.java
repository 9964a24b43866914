package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The unseal or recovery keys that the user entered. One can be wrong, and nothing shows which, so
 * {@link #open} tries all combinations.
 */
public final class EnteredKeys implements AutoCloseable {
  /** With more keys, trying all combinations would take too long. */
  private static final int MAX_KEYS = 12;

  /** No other form of a key is this long. */
  private static final int MIN_PGP_BYTES = 120;

  private final KeyRequest request;
  private final List<Integer> thresholds;
  private final List<byte[]> keys = new ArrayList<>();

  /** Uses keys, and doesn't keep them. */
  @FunctionalInterface
  public interface Opener<T> {
    /** Throws {@link WrongKeyException} if they are wrong. */
    T open(List<byte[]> keys) throws IOException;
  }

  public EnteredKeys(KeyRequest request) {
    this.request = request;
    this.thresholds = request.thresholds();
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

    found.removeIf(key -> thresholds.stream().noneMatch(count -> key.length == length(count)));
    found.removeIf(key -> keys.stream().anyMatch(known -> Arrays.equals(known, key)));
    keys.addAll(found);
    while (keys.size() > Math.max(MAX_KEYS, thresholds.getLast())) {
      Arrays.fill(keys.removeFirst(), (byte) 0);
    }
    return found.isEmpty() ? problem : Optional.empty();
  }

  /** Only the single key of a cluster has no x coordinate at its end. */
  private static int length(int threshold) {
    return threshold == 1 ? 32 : 33;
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
      return "You already entered this key.";
    }
    if (!found.isEmpty()) {
      return request.kind() == KeyRequest.Kind.STATIC
          ? "It looks like a recovery key. Enter the static seal key instead, from the seal block of the server's configuration."
          : "It has the wrong length. Check that you copied the whole %s, and that it belongs to the right cluster."
              .formatted(request.noun());
    }
    return decoded.length > MIN_PGP_BYTES
        ? "It is too long, so it may still be encrypted with PGP. If so, pipe its base64 form through 'base64 -d | gpg -d', and enter the result."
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

  public int count() {
    return keys.size();
  }

  /** Returns whether {@link #open} has something to try. */
  public boolean areEnough() {
    return thresholds.stream().anyMatch(required -> fitting(required).size() >= required);
  }

  /** Returns whether the keys can be right, but too few. */
  public boolean mayNeedMore() {
    return keys.size() < thresholds.getLast();
  }

  private List<byte[]> fitting(int threshold) {
    return keys.stream().filter(key -> key.length == length(threshold)).toList();
  }

  /**
   * Returns the result for the first combination of the keys that is right.
   *
   * @throws WrongKeyException if there is none
   */
  public <T> T open(Opener<T> opener) throws IOException {
    WrongKeyException failure = new WrongKeyException("Enter more keys.");
    for (int required : thresholds) {
      try {
        if (fitting(required).size() >= required) {
          return open(opener, List.of(), fitting(required), required);
        }
      } catch (WrongKeyException wrong) {
        failure = wrong;
      }
    }
    throw failure;
  }

  /** Tries all combinations of {@code chosen} with {@code missing} keys of {@code rest}. */
  private static <T> T open(Opener<T> opener, List<byte[]> chosen, List<byte[]> rest, int missing)
      throws IOException {
    if (missing == 0) {
      return opener.open(chosen);
    }
    for (int i = 0; true; i++) {
      try {
        return open(
            opener, with(chosen, rest.get(i)), rest.subList(i + 1, rest.size()), missing - 1);
      } catch (WrongKeyException wrong) {
        if (i == rest.size() - missing) {
          throw wrong;
        }
      }
    }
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
