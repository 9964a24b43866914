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
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.support.fakes.KvSnapshot;
import vaultsnapshot.support.servers.WorkFolder;

/** Compares the commands that read a snapshot with {@code gunzip | sha256sum}. */
final class ReadBench {
  private static final int ENTRIES_PER_MEGABYTE = 1_000;

  private ReadBench() {}

  /** Returns the measured candidates. The first is the one to compare with. */
  static List<Candidate> measure(int megabytes) throws IOException, InterruptedException {
    try (WorkFolder folder = WorkFolder.temporary("bench")) {
      Path snapshot = folder.resolve("kv.snap");
      int entries = megabytes * ENTRIES_PER_MEGABYTE;
      Path later = folder.resolve("later.snap");
      write(snapshot, later, entries / 2);
      System.out.printf(
          "The snapshot has %d MB and %d entries.%n", Files.size(snapshot) / 1_000_000, entries);
      Files.write(folder.resolve("keys"), OpenableSnapshots.shares().subList(0, 3));
      String get = "kv get --field value " + KvSnapshot.path(0) + " --snapshot";
      return Candidate.measure(
          List.of(
              new Candidate(
                  "`gunzip | sha256sum`",
                  () ->
                      Cost.ofCommand(
                          "gunzip < '%s' | sha256sum > /dev/null".formatted(snapshot), Map.of())),
              new Candidate("`verify`", () -> run("verify", snapshot, "good")),
              new Candidate("`kv get`", () -> run(get, snapshot, KvSnapshot.VALUE)),
              new Candidate(
                  "`kv list`",
                  () -> run("kv list --snapshot", snapshot, KvSnapshot.path(entries / 2 - 1))),
              new Candidate("`usage`", () -> run("usage", snapshot, "secret/team-")),
              new Candidate(
                  "`diff` of two",
                  () ->
                      run(
                          "diff '%s'".formatted(snapshot),
                          later,
                          "0 added, 0 changed, 1 deleted"))));
    }
  }

  private static void write(Path snapshot, Path later, int secrets)
      throws IOException, InterruptedException {
    try (OutputStream out = Files.newOutputStream(uncompressed(snapshot))) {
      KvSnapshot.write(out, secrets);
    }
    try (OutputStream out = Files.newOutputStream(uncompressed(later))) {
      KvSnapshot.writeWithoutFirst(out, uncompressed(snapshot));
    }
    ParallelCalls.run(calls -> {
      calls.add(() -> compress(snapshot));
      calls.add(() -> compress(later));
    });
  }

  private static Path uncompressed(Path snapshot) {
    return snapshot.resolveSibling("uncompressed-" + snapshot.getFileName());
  }

  private static void compress(Path snapshot) throws IOException {
    Path uncompressed = uncompressed(snapshot);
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
