package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.support.keys.KeyHunter;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalNode;

/** The keys in the bucket's newest snapshot, and all that they reveal in later ones. */
final class RetiredKeys {
  private final Outage outage;
  private final KeyHunter hunter;

  /** {@code sealKeys} has the ID of the auto-unseal key, or is empty with Shamir keys. */
  RetiredKeys(Outage outage, List<String> sealKeys) throws IOException {
    this.outage = outage;
    Path snapshot = backups().getLast();
    hunter = new KeyHunter(snapshot, wrapped -> sealKey(wrapped, sealKeys));
    assertThat(hunter.read(snapshot).toString())
        .as("what the keys are known to reveal")
        .contains(Outage.OLD_SECRET, outage.operator.token());
  }

  private byte[] sealKey(byte[] wrapped, List<String> sealKeys) {
    if (sealKeys.isEmpty()) {
      return KeyHunter.combine(outage.operator.keys());
    }
    return wrapped.length == 0
        ? Base64.getDecoder().decode(LocalNode.sealKey(sealKeys.getFirst()))
        : LocalAws.shared().kmsDecrypt(wrapped);
  }

  void assertDecryptNothingOfNewestBackup() throws IOException {
    List<Path> backups = backups();
    // The old cluster's last snapshot reveals the keys of its later rotations.
    for (Path backup : backups) {
      hunter.read(backup);
    }

    assertThat(KeyHunter.records(backups.getLast())).containsKey("core/keyring");
    assertThat(hunter.read(backups.getLast()).keySet()).isEmpty();
  }

  /** Returns the bucket's snapshots, oldest first. */
  private List<Path> backups() throws IOException {
    Path directory = outage.host.file("bucket");
    outage.account.download(directory);
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted(Comparator.comparing(Path::toString)).toList();
    }
  }
}
