package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The unseal, recovery or static seal keys that the user entered. A wrong key share can't be
 * identified on its own, so {@link #open} tries all combinations.
 */
public final class EnteredKeys implements AutoCloseable {
  /**
   * The most keys that are kept, unless the threshold is higher. Beyond that, the oldest keys are
   * dropped, because trying all combinations would take too long.
   */
  private static final int MAX_KEYS = 12;

  private final List<Integer> thresholds; // Ascending. Spare keys can have different thresholds.
  private final List<byte[]> keys = new ArrayList<>();

  /** Tries one combination of keys. An implementation must not keep references to them. */
  @FunctionalInterface
  public interface KeyAttempt<T> {
    /** Throws {@link WrongKeyException} if the keys are wrong. */
    T open(List<byte[]> keys) throws IOException;
  }

  /** Why a line added no key, from least to most informative. The prompt ranks lines by this. */
  public enum RejectionReason {
    NOT_A_KEY,
    DUPLICATE,
    WRONG_LENGTH,
    ENCRYPTED
  }

  public EnteredKeys(KeyRequest request) {
    this.thresholds = request.thresholds();
  }

  /** Adds the keys in a line, and zeroes the line. If it has no new key, returns the reason. */
  public Optional<RejectionReason> addKeysOrReject(byte[] line) {
    RejectionReason reason =
        KeyLine.looksEncrypted(line) ? RejectionReason.ENCRYPTED : RejectionReason.NOT_A_KEY;
    int countBefore = keys.size();
    for (byte[] key : KeyLine.keysIn(line)) {
      if (thresholds.stream().noneMatch(threshold -> key.length == keyLengthFor(threshold))) {
        reason = RejectionReason.WRONG_LENGTH;
      } else if (keys.stream().anyMatch(enteredKey -> Arrays.equals(enteredKey, key))) {
        reason = RejectionReason.DUPLICATE;
      } else {
        keys.add(key.clone());
      }
      Arrays.fill(key, (byte) 0);
    }
    Arrays.fill(line, (byte) 0);
    boolean hasNewKey = keys.size() > countBefore;
    while (keys.size() > Math.max(MAX_KEYS, thresholds.getLast())) {
      Arrays.fill(keys.removeFirst(), (byte) 0);
    }
    return hasNewKey ? Optional.empty() : Optional.of(reason);
  }

  /** A share has 32 bytes plus an x coordinate. With a threshold of 1, the key isn't split. */
  private static int keyLengthFor(int threshold) {
    return threshold == 1 ? 32 : 33;
  }

  public int count() {
    return keys.size();
  }

  public boolean reachAnyThreshold() {
    return thresholds.stream()
        .anyMatch(threshold -> keysWithLengthFor(threshold).size() >= threshold);
  }

  public boolean mayNeedMore() {
    return keys.size() < thresholds.getLast();
  }

  private List<byte[]> keysWithLengthFor(int threshold) {
    return keys.stream().filter(key -> key.length == keyLengthFor(threshold)).toList();
  }

  /** Returns the first success, or throws {@link WrongKeyException} if no combination works. */
  public <T> T open(KeyAttempt<T> attempt) throws IOException {
    WrongKeyException failure = new WrongKeyException("Enter more keys.");
    for (int threshold : thresholds) {
      try {
        if (keysWithLengthFor(threshold).size() >= threshold) {
          return tryCombinations(attempt, List.of(), keysWithLengthFor(threshold), threshold);
        }
      } catch (WrongKeyException wrongKeys) {
        failure = wrongKeys;
      }
    }
    throw failure;
  }

  /** Adds each combination of the remaining keys to those chosen, and throws the last failure. */
  private static <T> T tryCombinations(
      KeyAttempt<T> attempt, List<byte[]> chosenKeys, List<byte[]> remainingKeys, int missingCount)
      throws IOException {
    if (missingCount == 0) {
      return attempt.open(chosenKeys);
    }
    for (int i = 0; true; i++) {
      try {
        return tryCombinations(
            attempt,
            Stream.concat(chosenKeys.stream(), Stream.of(remainingKeys.get(i))).toList(),
            remainingKeys.subList(i + 1, remainingKeys.size()),
            missingCount - 1);
      } catch (WrongKeyException wrongKeys) {
        if (i == remainingKeys.size() - missingCount) {
          throw wrongKeys;
        }
      }
    }
  }

  @Override
  public void close() {
    keys.forEach(key -> Arrays.fill(key, (byte) 0));
    keys.clear();
  }
}
