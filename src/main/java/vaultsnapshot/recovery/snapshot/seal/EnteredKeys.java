package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The unseal or recovery keys that the user entered. A wrong key can't be identified on its own, so
 * {@link #open} tries all combinations.
 */
public final class EnteredKeys implements AutoCloseable {
  /** With more keys, trying all combinations would take too long. */
  private static final int MAX_KEYS = 12;

  private final List<Integer> thresholds;
  private final List<byte[]> keys = new ArrayList<>();

  /** Decrypts something with a set of keys. It must not keep references to them. */
  @FunctionalInterface
  public interface Opener<T> {
    /** Throws {@link WrongKeyException} if the keys are wrong. */
    T open(List<byte[]> keys) throws IOException;
  }

  /** Why an input line added no key, ordered from the least to the most informative reason. */
  public enum Problem {
    NO_KEY,
    DUPLICATE,
    WRONG_LENGTH,
    ENCRYPTED
  }

  public EnteredKeys(KeyRequest request) {
    this.thresholds = request.thresholds();
  }

  /** Adds the keys in this line and erases it. Returns why it contains no new one, if so. */
  public Optional<Problem> add(byte[] line) {
    Problem problem = KeyLine.looksEncrypted(line) ? Problem.ENCRYPTED : Problem.NO_KEY;
    int before = keys.size();
    for (byte[] key : KeyLine.keysIn(line)) {
      if (thresholds.stream().noneMatch(count -> key.length == length(count))) {
        problem = Problem.WRONG_LENGTH;
      } else if (keys.stream().anyMatch(known -> Arrays.equals(known, key))) {
        problem = Problem.DUPLICATE;
      } else {
        keys.add(key.clone());
      }
      Arrays.fill(key, (byte) 0);
    }
    Arrays.fill(line, (byte) 0);
    boolean hasNewKey = keys.size() > before;
    while (keys.size() > Math.max(MAX_KEYS, thresholds.getLast())) {
      Arrays.fill(keys.removeFirst(), (byte) 0);
    }
    return hasNewKey ? Optional.empty() : Optional.of(problem);
  }

  /**
   * A Shamir share is 32 bytes plus an x coordinate. With a threshold of 1, the key has no
   * coordinate.
   */
  private static int length(int threshold) {
    return threshold == 1 ? 32 : 33;
  }

  public int count() {
    return keys.size();
  }

  /** Returns whether {@link #open} has something to try. */
  public boolean areEnough() {
    return thresholds.stream().anyMatch(required -> fitting(required).size() >= required);
  }

  /** Returns whether fewer keys were entered than the highest possible threshold. */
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
