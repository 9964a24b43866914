package vaultsnapshot.recovery.foreign;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Seed;

/**
 * Makes files with the real tools, and runs the commands that their messages print. {@code
 * $SAMPLES} has a snapshot of a new Consul server, and the beginning of an OpenBao node's raft.db.
 */
final class UnusableFileAdviceTest {
  private static final Path SNAPSHOT =
      Repository.file("src/test/resources/openbao-2.7.2/snapshot.snap");
  private static final String NAME = "-it's $(one).snap";

  /** {@code $F} is the file to make, and the folder {@code a} has the snapshot's four files. */
  private static final String PREPARE = "mkdir a b && tar -xzf raft.snap -C a && cp raft.snap b/\n";

  @TempDir private Path folder;

  @BeforeEach
  void copySnapshot() throws IOException {
    Files.copy(SNAPSHOT, folder.resolve("raft.snap"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " # ",
      quoteCharacter = '~',
      textBlock =
          """
          gzip < raft.snap | gzip > "$F" # a gzip file, which contains a gzip file, which contains a complete snapshot
          tar -czf "$F" raft.snap # a tar archive, which contains a complete snapshot (raft.snap)
          tar -cf "$F" ./b # (./b/raft.snap)
          tar -cPf "$F" "$PWD/raft.snap" # a tar archive
          echo x | xz > log.xz; echo hi > README; tar -czf "$F" README log.xz b # (b/raft.snap)
          n=$(printf %0120d 1); mv b $n; tar -czf "$F" $n # 0001/raft.snap
          n=$(printf %0200d 1); mv b $n; tar --format=pax -czf "$F" $n # 0001/raft.snap
          mv raft.snap "it's 06:00"; tar -czf "$F" ./it* # it's 06:00
          gzip raft.snap; tar -czf - raft.snap.gz | base64 > "$F" # base64 text, which contains a gzip
          zip -qr - b > "$F" # a zip archive, which contains a complete snapshot (b/raft.snap)
          echo > README; mv raft.snap 'raft 1'; zip -q0 x README raft*; mv x.zip "$F" # (raft 1)
          base64 < raft.snap > "$F" # base64 text
          base64 < raft.snap | sed 's/.*/  & /' > "$F" # base64 text
          openssl base64 -A < raft.snap > "$F" # base64 text
          (printf '\\377\\376'; base64 < raft.snap | perl -pe 's/\\n/\\r\\n/' | iconv -t UTF-16LE) > "$F" # base64 text
          (echo 'Defaulted container "vault"'; cat raft.snap) > "$F" # extra text at the start
          (printf 'HTTP/1.1 200 OK\\r\\n\\r\\n'; cat raft.snap) > "$F" # extra text at the start
          (echo Welcome; cat raft.snap; echo Bye) > "$F" # followed by extra bytes
          echo 'pod "x" deleted' >> raft.snap; tar -czf "$F" raft.snap # followed by extra bytes
          xz < raft.snap > "$F" # an xz file
          zstd < raft.snap > "$F" # a zstd file
          bzip2 < raft.snap > "$F" # a bzip2 file
          tar -cf - b | xz > "$F" # an xz file
          """)
  void printedCommandGivesTheSameBytes(String recipe, String description) throws Exception {
    make(recipe);

    assertThat(refusal(NAME)).get().asString().contains(description);
    assertThat(repair(NAME)).hasSameBinaryContentAs(SNAPSHOT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gunzip < raft.snap > \"$F\"",
        "tar -czf \"$F\" -C a .",
        "tar -czf \"$F\" a",
        "tar -czf \"$F\" -C a meta.json SHA256SUMS SHA256SUMS.sealed state.bin",
        "zip -qr - a > \"$F\""
      })
  void fourFilesArePackedAgain(String recipe) throws Exception {
    make(recipe);

    assertThat(refusal(NAME)).get().asString().contains("a complete snapshot (as its four files)");
    try (InputStream repaired = Files.newInputStream(repair(NAME))) {
      assertThat(ArchiveVerifier.verify(repaired).entryCount()).isPositive();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"cat raft.snap", "echo Welcome; cat raft.snap"})
  void changesOfATerminalAreUndone(String command) throws Exception {
    Machine.assumeLinux("the options of 'script'");
    make("script -qc '%s' /dev/null < /dev/null > \"$F\"".formatted(command));

    assertThat(refusal(NAME))
        .get()
        .asString()
        .contains("terminal output with altered line endings");
    assertThat(repair(NAME)).hasSameBinaryContentAs(SNAPSHOT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gpg -c < raft.snap",
        "gpg -c --armor < raft.snap",
        "tar -czf - b | gpg -c | base64",
        "gpg --quick-generate-key backup future-default; gpg -e -r backup < raft.snap"
      })
  void gpgDecryptsIt(String recipe) throws Exception {
    try {
      make(
          "mkdir -m 700 g; printf 'batch\\nquiet\\npinentry-mode loopback\\npassphrase p\\ns2k-count 65536\\n' > g/gpg.conf\n"
              + "echo s2k-count 65536 > g/gpg-agent.conf; "
              + recipe
              + " > \"$F\"");

      assertThat(refusal(NAME)).get().asString().contains("data encrypted with gpg");
      assertThat(repair(NAME)).hasSameBinaryContentAs(SNAPSHOT);
    } finally {
      run("gpgconf --kill gpg-agent || true");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = " # ",
      quoteCharacter = '~',
      textBlock =
"""
          openssl enc -aes-256-cbc -pbkdf2 -k p < raft.snap # encrypted with 'openssl enc'
          openssl enc -aes-256-cbc -pbkdf2 -k p -a < raft.snap # base64 text, which contains data encrypted with 'openssl enc'
          openssl enc -aes-256-cbc -pbkdf2 -k p -nosalt < raft.snap # an unknown format
          openssl enc -aes-256-cbc -pbkdf2 -k p -nosalt < raft.snap | gzip # which contains data in an unknown format
          openssl req -x509 -newkey rsa:1024 -nodes -subj /CN=a -keyout k -out c; openssl smime -encrypt -binary -outform DER c < raft.snap # 'openssl smime'
          zip -q -P p - raft.snap # a password-protected zip archive
          printf 'age-encryption.org/v1\\n-> X25519 ' # encrypted with age
          echo version https://git-lfs.github.com/spec/v1 # git lfs pull
          true # It is an empty file
          gzip < /dev/null # which contains an empty file
          echo '{"errors":["permission denied"]}' # JSON
          echo '<!DOCTYPE html><title>Sign in</title>' # HTML
          echo 'Error taking the snapshot: 403' # text, such as an error message
          cat a/state.bin # only a part of a snapshot
          tar -czf - a/meta.json a/state.bin # another file is missing
          echo x >> a/state.bin; tar -czf - a # a checksum doesn't match
          gunzip < "$SAMPLES/raft.db.start.gz" # BoltDB
          gunzip < "$SAMPLES/raft.db.start.gz" > a/raft.db; tar -czf - a/raft.db # or raft.db (a/raft.db)
          cat "$SAMPLES/consul-1.7.3.snap" # a Consul snapshot
          printf '\\377\\376'; iconv -f CP437 -t UTF-16LE < raft.snap # PowerShell
          iconv -f CP437 -t UTF-8 < raft.snap # saved as text
          perl -pe 's/[^\\0-\\x7f]/?/g' < raft.snap # saved as text
          echo hi > README; tar -czf - README # nothing that looks like a snapshot
          echo x | xz > log.xz; openssl enc -aes-256-cbc -pbkdf2 -k p < raft.snap > b.enc; tar -czf - log.xz b.enc # among others). Unpack the archive
          echo x | xz > log.xz; tar -czf - a/state.bin log.xz # among others). Unpack the archive
          cp raft.snap b/other.snap; tar -czf - b # among others). Unpack the archive
          mv raft.snap 'b/[1]'; rm b/raft.snap; zip -qr - b # Unpack the archive
          zip -q - raft.snap | gzip # Unpack the archive
          head -c 5000 raft.snap > b/raft.snap; tar -czf - b # Snapshot is damaged
          head -c 5000 raft.snap | base64 # Snapshot is damaged
          tar -cf all b; head -c 5000 all # unpacking it fails
""")
  void noCommandIsPrintedThatMightFail(String recipe, String description) throws Exception {
    make("(%s) > \"$F\"".formatted(recipe));

    assertThat(refusal(NAME)).get().asString().contains(description).doesNotContain("\n");
  }

  /** The exit codes are those of the first releases, which looked only at the outer layer. */
  @ParameterizedTest
  @CsvSource(
      delimiterString = " # ",
      quoteCharacter = '~',
      textBlock =
"""
gunzip < raft.snap # 3
gzip < raft.snap | gzip # 3
xz < raft.snap # 3
base64 < raft.snap # 3
head -c 5000 raft.snap | base64 # 3
echo hi > README; tar -czf - README # 3
echo hi > README; zip -q - README # 3
tar -czf all b; head -c 5000 all # 3
echo version https://git-lfs.github.com/spec/v1 # 3
zip -q -P p - raft.snap # 1
base64 < raft.snap | sed 's/^/ /' # 1
xz < raft.snap | gzip # 1
tar -czf - -C a meta.json SHA256SUMS SHA256SUMS.sealed state.bin # 1
echo Welcome; cat raft.snap # 1
printf '\\004"M\\030' # 1
printf '7z\\274\\257' # 1
""")
  void outerLayerDecidesTheExitCode(String recipe, int exitCode) throws Exception {
    make("(%s) > \"$F\"".formatted(recipe));
    try (InputStream file = Files.newInputStream(folder.resolve(NAME))) {
      ExplainedException refusal =
          UnusableFileAdvice.findError(file, NAME, "", folder).orElseThrow();
      assertThat(refusal instanceof DamagedArchiveException ? 1 : 3).isEqualTo(exitCode);
    }
  }

  @Test
  void downloadHasTheTypedOptions() throws Exception {
    make("xz < raft.snap > \"$F\"");
    try (InputStream file = Files.newInputStream(folder.resolve(NAME))) {
      assertThat(
              UnusableFileAdvice.findError(file, "s3://old/a", " --profile prod", folder)
                  .orElseThrow())
          .hasMessageContaining("\n  aws s3 cp s3://old/a packed.snap --profile prod\n");
    }
  }

  @Test
  void commandOverwritesNoFile() throws Exception {
    make("xz < raft.snap > repaired.snap; mkdir repaired-2");

    assertThat(repair("repaired.snap")).hasFileName("repaired-3.snap");
  }

  @Test
  void archiveWithEndlessLayersEnds() throws Exception {
    make("for i in $(seq 20); do gzip < raft.snap > x; mv x raft.snap; done");

    assertThat(refusal("raft.snap")).get().asString().contains("unknown format");
  }

  @Test
  void snapshotThatIsCutOffIsLeftToTheVerifier() throws IOException {
    byte[] snapshot = Files.readAllBytes(SNAPSHOT);
    for (int length = 2; length < snapshot.length; length += 1 + length / 8) {
      assertThat(refusal(new ByteArrayInputStream(snapshot, 0, length))).isEmpty();
    }
  }

  @Test
  void outageOfS3IsNotCalledDamage() throws Exception {
    make("base64 < raft.snap > one; cat one one one > \"$F\"");
    IOException outage = new ExplainedException("S3 doesn't answer");
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw outage;
          }

          @Override
          public int read(byte[] buffer, int offset, int length) throws IOException {
            throw outage;
          }
        };

    try (InputStream start = Files.newInputStream(folder.resolve(NAME))) {
      assertThatThrownBy(() -> refusal(new SequenceInputStream(start, failing))).isSameAs(outage);
    }
  }

  /**
   * Some bytes don't matter, such as a file's time. The command must still work then. A zip's
   * directory isn't checked.
   */
  @ParameterizedTest
  @ValueSource(strings = {"tar -czf - raft.snap", "tar -cf - a", "base64 < raft.snap"})
  void randomDamageGetsNoCommandThatFails(String recipe) throws Exception {
    make(recipe + " > \"$F\"");
    byte[] intact = Files.readAllBytes(folder.resolve(NAME));
    Random random = Seed.random();
    for (int i = 0; i < 60; i++) {
      int place = random.nextInt(intact.length);
      // Headers and directories are at both ends.
      place = i % 3 == 0 ? place : i % 3 == 1 ? place % 100 : intact.length - 1 - place % 100;
      byte[] damaged = i % 2 == 0 ? intact.clone() : Arrays.copyOf(intact, place + 1);
      damaged[place] ^= (byte) (i % 2 == 0 ? 1 << random.nextInt(8) : 0);
      Files.write(folder.resolve("damaged"), damaged);

      if (refusal("damaged").orElse("").contains("\n")) {
        try (InputStream repaired = Files.newInputStream(repair("damaged"))) {
          ArchiveVerifier.verify(repaired);
        }
      }
    }
  }

  private Optional<String> refusal(InputStream file) throws IOException {
    return UnusableFileAdvice.findError(file, "file", "", folder).map(Throwable::getMessage);
  }

  private Optional<String> refusal(String name) throws IOException {
    try (InputStream file = Files.newInputStream(folder.resolve(name))) {
      return UnusableFileAdvice.findError(file, name, "", folder).map(Throwable::getMessage);
    }
  }

  /** Runs the printed commands until the file is plain. */
  private Path repair(String name) throws Exception {
    Optional<String> message = refusal(name);
    if (message.isEmpty()) {
      return folder.resolve(name);
    }
    assertThat(message.get()).contains("\n  ").doesNotContain("damaged.");
    String command = message.get().lines().toList().getLast();
    run(command);
    return repair(command.substring(command.lastIndexOf(' ') + 1));
  }

  private void make(String recipe) throws Exception {
    Stream.of("zip", "xz", "zstd", "bzip2", "gpg", "openssl", "perl", "iconv", "script")
        .filter(program -> recipe.matches("(?s).*\\b" + program + " .*"))
        .forEach(Machine::assumeProgram);
    run(PREPARE + recipe);
  }

  private void run(String command) throws Exception {
    Path log = folder.resolve("log");
    ProcessBuilder shell = new ProcessBuilder("bash", "-eo", "pipefail", "-c", command);
    shell.environment().put("F", "./" + NAME);
    shell.environment().put("GNUPGHOME", folder.resolve("g").toString());
    shell
        .environment()
        .put("SAMPLES", Repository.file("cli/src/test/resources/foreign").toString());
    Process process =
        shell
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(process.exitValue()).as(command + "\n" + Files.readString(log, ISO_8859_1)).isZero();
  }
}
