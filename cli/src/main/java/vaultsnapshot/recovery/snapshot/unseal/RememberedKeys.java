package vaultsnapshot.recovery.snapshot.unseal;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps copies of the unseal, recovery or static seal keys that the user entered, so that the user
 * enters each key only once.
 */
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

  void add(List<byte[]> more) {
    for (byte[] key : more) {
      if (keys.stream().noneMatch(known -> Arrays.equals(known, key))) {
        keys = Stream.concat(keys.stream(), Stream.of(key.clone())).toList();
      }
    }
  }

  void erase() {
    keys.forEach(key -> Arrays.fill(key, (byte) 0));
    keys = List.of();
  }
}
