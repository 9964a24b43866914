package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.support.fakes.KvSnapshot;
import vaultsnapshot.support.servers.WorkFolder;

/** Compares the commands that decrypt a snapshot with {@code verify}. */
final class ReadBench {
  private static final int ENTRIES_PER_MEGABYTE = 1_000;

  private ReadBench() {}

  /** Returns the measured candidates. The first is the one to compare with. */
  static List<Candidate> measure(int megabytes) throws IOException, InterruptedException {
    try (WorkFolder folder = WorkFolder.temporary("bench")) {
      Path snapshot = folder.resolve("kv.snap");
      int entries = megabytes * ENTRIES_PER_MEGABYTE;
      write(snapshot, entries / 2, folder.resolve("uncompressed.snap"));
      System.out.printf(
          "The snapshot has %d MB and %d entries.%n", Files.size(snapshot) / 1_000_000, entries);
      Files.write(folder.resolve("keys"), OpenableSnapshots.shares().subList(0, 3));
      String get = "kv get --field value " + KvSnapshot.path(0) + " --snapshot";
      return Candidate.measure(
          List.of(
              new Candidate("`verify`", () -> run("verify", snapshot, "good")),
              new Candidate("`kv get`", () -> run(get, snapshot, KvSnapshot.VALUE)),
              new Candidate(
                  "`kv list`",
                  () -> run("kv list --snapshot", snapshot, KvSnapshot.path(entries / 2 - 1))),
              new Candidate("`usage`", () -> run("usage", snapshot, "secret/team-"))));
    }
  }

  private static void write(Path snapshot, int secrets, Path uncompressed) throws IOException {
    try (OutputStream out = Files.newOutputStream(uncompressed)) {
      KvSnapshot.write(out, secrets);
    }
    try (InputStream tar = new GZIPInputStream(Files.newInputStream(uncompressed), 1 << 16);
        OutputStream out =
            new GZIPOutputStream(Files.newOutputStream(snapshot), 1 << 16) {
              {
                def.setLevel(Deflater.BEST_SPEED);
              }
            }) {
      tar.transferTo(out);
    }
    Files.delete(uncompressed);
  }

  private static Cost run(String arguments, Path snapshot, String expected)
      throws IOException, InterruptedException {
    Path output = snapshot.resolveSibling("output");
    Cost cost =
        Cost.ofCommand(
            "%s %s '%s' < '%s' > '%s' 2>&1 || { cat '%5$s' >&2; false; }"
                .formatted(
                    CommandJvm.command(),
                    arguments,
                    snapshot,
                    snapshot.resolveSibling("keys"),
                    output),
            Map.of());
    if (!Files.readString(output).contains(expected)) {
      throw new IOException("This command printed a wrong result: " + arguments);
    }
    return cost;
  }
}
