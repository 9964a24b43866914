package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.SpareKeyMaker;
import vaultsnapshot.recovery.snapshot.SpareKeys;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.recovery.snapshot.seal.SealServices;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Decrypts the snapshots of one command with the keys that unseal their clusters. It asks for keys
 * only if the last ones don't fit. Closing it erases them.
 */
public final class SnapshotUnsealer implements AutoCloseable {
  /** Asks for the keys of the cluster whose data is replaced, not for those of the snapshot. */
  public static final String OWN_KEY = "the cluster's own unseal key";

  private final CommandContext context;
  private final Set<String> shownKeys = new HashSet<>();
  private final SealServices services;
  private final SpareKeyUnsealer spare;
  private List<byte[]> lastKeys = List.of();

  /** Creates one that looks for spare keys in the bucket. */
  public SnapshotUnsealer(CommandContext context) {
    this(context, new SpareKeyUnsealer(context, Optional.empty()));
  }

  /** Creates one that uses the spare key in this file, if there is one. */
  public SnapshotUnsealer(CommandContext context, Optional<Path> spareKey) throws IOException {
    this(
        context,
        new SpareKeyUnsealer(
            context,
            spareKey.isPresent()
                ? Optional.of(SpareKeyUnsealer.read(spareKey.get()))
                : Optional.empty()));
  }

  private SnapshotUnsealer(CommandContext context, SpareKeyUnsealer spare) {
    this.context = context;
    this.spare = spare;
    this.services = new SealServices(context.environment().variables(), this::showKey);
  }

  /**
   * Decrypts a snapshot, with a spare key if its KMS key is unavailable. The caller closes it.
   *
   * @param keyName what to ask for, such as {@code unseal key}
   */
  public OpenSnapshot unseal(SealedSnapshot snapshot, String keyName)
      throws IOException, InterruptedException {
    try {
      return unsealWithSeal(snapshot, keyName);
    } catch (UnavailableKeyException unavailable) {
      if (!snapshot.seal().allowsSpareKey()) {
        throw unavailable;
      }
      Optional<OpenSnapshot> opened = insteadOfKms(snapshot, unavailable.getMessage());
      if (opened.isPresent()) {
        return opened.get();
      }
    }
    try {
      // The first failure can have been a short outage.
      return unsealWithSeal(snapshot, keyName);
    } catch (UnavailableKeyException onlyForThisSnapshot) {
      throw new DamagedArchiveException(
          "the cluster's KMS key works, but not for %s. So no spare key is used. Use another snapshot."
              .formatted(Printable.line(snapshot.location())));
    }
  }

  /** Uses a spare key, or returns nothing if the cluster's KMS key works after all. */
  private Optional<OpenSnapshot> insteadOfKms(SealedSnapshot snapshot, String failure)
      throws IOException, InterruptedException {
    SpareKeys spares = spare.find(snapshot, failure);
    if (spares.kmsWorks(services.of(snapshot.seal()))) {
      return Optional.empty();
    }
    if (!spare.hasKeys()) {
      context.note(failure);
    }
    return Optional.of(spare.unseal(snapshot, spares));
  }

  /** Decrypts a snapshot as if its KMS key was lost. The caller closes it. */
  public OpenSnapshot unsealWithSpareKey(SealedSnapshot snapshot)
      throws IOException, InterruptedException {
    SpareKeyMaker.requireKms(snapshot.seal());
    return spare.unseal(
        snapshot,
        spare.find(
            snapshot,
            "The snapshot can't be decrypted without KMS. To create a spare key, run 'vault-snapshot spare-key'."));
  }

  /** Like {@link #unseal}, but never with a spare key. The result can seal other archives. */
  public OpenSnapshot unsealWithSeal(SealedSnapshot snapshot, String keyName)
      throws IOException, InterruptedException {
    Seal seal = snapshot.seal();
    OpenSnapshot opened;
    try {
      opened =
          seal.hasEnteredKeys()
              ? unsealWithEnteredKeys(snapshot, keyName)
              : snapshot.unseal(services.of(seal));
    } catch (UnavailableKeyException | WrongKeyException failure) {
      throw new UnavailableKeyException(
          Printable.line(
                  keyName.equals(OWN_KEY)
                      ? "The running cluster has the seal '%s', and the command can't use it. "
                          .formatted(seal.type())
                      : "The snapshot %s has the seal '%s', and can't be decrypted with it. "
                          .formatted(snapshot.location(), seal.type()))
              + failure.getMessage(),
          failure);
    }
    if (!opened.isAuthentic()) {
      context.note(
          "The snapshot's checksums are sealed with another key than its data. If the cluster never had both keys, the snapshot is forged.");
    }
    lastKeys.forEach(key -> Arrays.fill(key, (byte) 0));
    lastKeys = opened.unsealKeys().stream().map(byte[]::clone).toList();
    return opened;
  }

  private OpenSnapshot unsealWithEnteredKeys(SealedSnapshot snapshot, String keyName)
      throws IOException, InterruptedException {
    if (!lastKeys.isEmpty()) {
      try {
        return snapshot.unseal(lastKeys);
      } catch (WrongKeyException otherKeys) {
        // The user enters them.
      }
    }
    if (snapshot.seal().isShamir()) {
      return new KeyPrompt(context, keyName, List.of(snapshot.requiredUnsealKeys()))
          .ask(snapshot::unseal);
    }
    List<byte[]> keys = new ArrayList<>();
    try {
      for (String id : snapshot.staticKeyIds()) {
        keys.add(staticKey(snapshot, id, keyName));
      }
      return snapshot.unseal(keys);
    } finally {
      keys.forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  private byte[] staticKey(SealedSnapshot snapshot, String id, String keyName)
      throws IOException, InterruptedException {
    try {
      return snapshot.staticKey(id, lastKeys).clone();
    } catch (WrongKeyException notYetEntered) {
      String name =
          "%s '%s'".formatted(keyName.replace("unseal key", "static seal key"), Printable.line(id));
      return new KeyPrompt(context, name, List.of())
          .ask(entered -> snapshot.staticKey(id, entered).clone());
    }
  }

  /**
   * Decrypts an older snapshot of a cluster with its present keys, also after a rekey. The caller
   * closes it.
   */
  public OpenSnapshot unsealWith(SealedSnapshot older, OpenSnapshot present)
      throws IOException, InterruptedException {
    OpenSnapshot opened;
    try {
      opened = older.unsealWith(present, services.of(older.seal()));
    } catch (UnavailableKeyException unavailable) {
      if (older.seal().isStatic()) {
        byte[] key = staticKey(older, older.staticKeyIds().getLast(), "the snapshot's unseal key");
        try {
          return older.unsealWith(present, SealKeyUnwrapper.of(key));
        } finally {
          Arrays.fill(key, (byte) 0);
        }
      }
      if (!present.isAuthentic()) {
        // KMS didn't open the present snapshot either.
        return unseal(older, "unseal key");
      }
      String failure =
          "The snapshot %s can't be checked for changes. %s"
              .formatted(Printable.line(older.location()), unavailable.getMessage());
      return (older.seal().allowsSpareKey()
              ? insteadOfKms(older, failure)
              : Optional.<OpenSnapshot>empty())
          .orElseThrow(() -> new UnavailableKeyException(failure, unavailable));
    }
    if (!opened.isAuthentic()) {
      context.note(
          Printable.line(
              "The snapshot names the seal '%s', whose key isn't available. If the cluster never had that seal and key, the snapshot is forged."
                  .formatted((older.sealType() + " " + older.seal().keyId()).strip())));
    }
    return opened;
  }

  public SealServices services() {
    return services;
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
    spare.close();
  }
}
