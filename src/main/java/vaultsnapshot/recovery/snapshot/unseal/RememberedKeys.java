package vaultsnapshot.recovery.snapshot.unseal;

import java.util.Arrays;
import java.util.List;

/** A copy of the keys that opened the last snapshot, so that the user enters them only once. */
final class RememberedKeys {
  private List<byte[]> keys = List.of();

  List<byte[]> get() {
    return keys;
  }

  boolean isEmpty() {
    return keys.isEmpty();
  }

  void replace(List<byte[]> others) {
    List<byte[]> copies = others.stream().map(byte[]::clone).toList();
    erase();
    keys = copies;
  }

  void erase() {
    keys.forEach(key -> Arrays.fill(key, (byte) 0));
    keys = List.of();
  }
}
