package vaultsnapshot.recovery.snapshot.unseal;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Keeps copies of the keys that the user entered, so that no key is asked for twice. */
final class RememberedKeys {
  private List<byte[]> keys = List.of();

  List<byte[]> get() {
    return keys;
  }

  boolean isEmpty() {
    return keys.isEmpty();
  }

  void replace(List<byte[]> newKeys) {
    List<byte[]> copies = newKeys.stream().map(byte[]::clone).toList();
    erase();
    keys = copies;
  }

  void add(List<byte[]> extraKeys) {
    for (byte[] key : extraKeys) {
      if (keys.stream().noneMatch(rememberedKey -> Arrays.equals(rememberedKey, key))) {
        keys = Stream.concat(keys.stream(), Stream.of(key.clone())).toList();
      }
    }
  }

  void erase() {
    keys.forEach(key -> Arrays.fill(key, (byte) 0));
    keys = List.of();
  }
}
