package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.support.keys.KeyHunter;

/** Tries the keys of an outage's first snapshot on every backup, in the bucket or on the host. */
final class RetiredKeys {
  static final String NEW_SECRET = "written-after-the-replacement";
  static final String NEW_TRANSIT_KEY = "newer-transit-key";

  private final Outage outage;
  private final List<String> retired;
  private final KeyHunter hunter;

  RetiredKeys(Outage outage) throws IOException {
    this.outage = outage;
    this.retired = outage.operator.keys();
    Path first = backups().getFirst();
    this.hunter = new KeyHunter(first, _ -> KeyHunter.combine(retired));
    assertThat(hunter.read(first).toString())
        .as("what the keys are known to reveal")
        .contains(Outage.OLD_SECRET, outage.operator.token());
  }

  void assertRevealNothingNew(String lastCommand) throws IOException {
    if (outage.operator.keys().equals(retired)) {
      return;
    }
    String unsealKey =
        Base64.getEncoder().encodeToString(KeyHunter.combine(outage.operator.keys()));
    for (Path backup : backups()) {
      String readable = hunter.read(backup).toString();
      List<String> revealed = new ArrayList<>();
      if (hunter.keys().contains(unsealKey)) {
        revealed.add("the current unseal key");
      }
      if (readable.contains(outage.operator.token())) {
        revealed.add("the current root token");
      }
      Stream.of(NEW_SECRET, NEW_TRANSIT_KEY).filter(readable::contains).forEach(revealed::add);
      assertThat(revealed)
          .as("what %s reveals after %s", backup.getFileName(), lastCommand)
          .isEmpty();
    }
  }

  private List<Path> backups() throws IOException {
    outage.account.download(outage.host.file("bucket"));
    try (Stream<Path> files = Files.walk(outage.host.file(""))) {
      return files.filter(file -> file.toString().endsWith(".snap")).sorted().toList();
    }
  }
}
