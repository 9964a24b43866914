package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.snapshots.KvSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Two generated snapshots that differ in one KV secret, and the commands that read them. */
record SampleSnapshots(WorkFolder folder, int secrets) {
  private static final int SECRETS_PER_MEGABYTE = 500;

  static final Command VERIFY = new Command("`verify`", "verify kv.snap", "good");
  static final Command GET =
      new Command(
          "`kv get`",
          "kv get --snapshot kv.snap --field value " + KvSnapshot.path(0),
          KvSnapshot.VALUE);
  static final Command USAGE = new Command("`usage`", "usage kv.snap", "secret/team-");
  static final Command DIFF =
      new Command("`diff` of two", "diff kv.snap later.snap", "0 added, 0 changed, 1 deleted");

  /** A command of the CLI, and a text that its output must contain. */
  record Command(String name, String arguments, String expected) {}

  static SampleSnapshots create(WorkFolder folder, int megabytes)
      throws IOException, InterruptedException {
    SampleSnapshots samples = new SampleSnapshots(folder, megabytes * SECRETS_PER_MEGABYTE);
    write(samples.first(), folder.resolve("later.snap"), samples.secrets);
    System.out.printf(
        "The snapshot has %d MB and %d secrets.%n",
        Files.size(samples.first()) / 1_000_000, samples.secrets);
    Files.write(folder.resolve("keys"), OpenableSnapshots.shares().subList(0, 3));
    return samples;
  }

  Path first() {
    return folder.resolve("kv.snap");
  }

  Command list() {
    return new Command("`kv list`", "kv list --snapshot kv.snap", KvSnapshot.path(secrets - 1));
  }

  /** Measures a command. {@code cli} is the shell command that starts the CLI. */
  Cost run(String cli, Command command) throws IOException, InterruptedException {
    Cost cost =
        Cost.ofCommand(
            "cd '%s' && %s %s < keys > output 2>&1 || { cat output >&2; false; }"
                .formatted(folder.path(), cli, command.arguments()),
            Map.of());
    if (!Files.readString(folder.resolve("output")).contains(command.expected())) {
      throw new IOException("This command printed a wrong result: " + command.arguments());
    }
    return cost;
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
}
