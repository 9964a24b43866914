package vaultsnapshot.recovery.server;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/** A {@code vault} or {@code bao} binary on this machine, by its absolute path. */
public record ServerBinary(Path program, ServerVersion version) {
  private static final Pattern VERSION = Pattern.compile("(OpenBao|Vault) v(\\d[^ ,\\n]*)");

  /** Finds a binary on {@code PATH} that can load a snapshot, preferably of the same product. */
  public static ServerBinary find(String searchPath, ServerVersion snapshotVersion)
      throws IOException, InterruptedException {
    if (snapshotVersion.isEnterprise()) {
      throw new ExplainedException(
          "The snapshot comes from %s. This command can't open it, because that requires a licensed Vault Enterprise server."
              .formatted(snapshotVersion));
    }
    List<ServerBinary> binaries = findAll(searchPath);
    Comparator<ServerBinary> sameProductFirst =
        Comparator.comparing(binary -> binary.version.isOpenBao() != snapshotVersion.isOpenBao());
    Optional<ServerBinary> usable =
        binaries.stream()
            // Skip Vault Enterprise, which needs a license to start.
            .filter(binary -> !binary.version.isEnterprise())
            // Any version of the other product passes, because it never counts as older.
            .filter(binary -> !binary.version.isOlderThan(snapshotVersion))
            .min(sameProductFirst);
    if (usable.isPresent()) {
      return usable.get();
    }
    String found =
        binaries.isEmpty()
            ? "neither 'vault' nor 'bao' is on your PATH"
            : "%s is %s".formatted(binaries.getFirst().program, binaries.getFirst().version);
    throw new ExplainedException(
        "Opening a snapshot requires a compatible server binary on this machine. The snapshot comes from %s, but %s. Install %s."
            .formatted(snapshotVersion, found, describeSuitableServers(snapshotVersion)));
  }

  private static String describeSuitableServers(ServerVersion snapshotVersion) {
    // A snapshot without a version number is from before Vault 1.9.
    String number = snapshotVersion.number().map(Version::toString).orElse("1.9");
    return snapshotVersion.isOpenBao()
        ? "OpenBao %s or later from https://openbao.org/downloads".formatted(number)
        : "Vault %s or later from https://developer.hashicorp.com/vault/install, or OpenBao from https://openbao.org/downloads"
            .formatted(number);
  }

  private static List<ServerBinary> findAll(String searchPath)
      throws IOException, InterruptedException {
    List<ServerBinary> binaries = new ArrayList<>();
    for (String name : List.of("bao", "vault")) {
      Optional<Path> program = findProgram(searchPath, name);
      if (program.isPresent()) {
        identify(program.get()).ifPresent(binaries::add);
      }
    }
    return binaries;
  }

  public static Optional<Path> findProgram(String searchPath, String name) {
    return Stream.of(searchPath.split(":"))
        .map(directory -> Path.of(directory).resolve(name).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /** Runs the program, and returns nothing if it is neither Vault nor OpenBao. */
  private static Optional<ServerBinary> identify(Path program)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(program.toString(), "version")
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    // Pass only PATH, so that the program sees none of the user's tokens or settings.
    builder.environment().keySet().retainAll(Set.of("PATH"));
    Process process = builder.start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    Matcher version = VERSION.matcher(output);
    if (!version.lookingAt()) {
      return Optional.empty();
    }
    Optional<Version> number = Optional.of(Version.parse(version.group(2)));
    boolean isOpenBao = version.group(1).equals("OpenBao");
    return Optional.of(new ServerBinary(program, new ServerVersion(isOpenBao, number)));
  }
}
