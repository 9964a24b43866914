package vaultsnapshot.recovery.snapshot.origin;

import java.lang.module.ModuleDescriptor.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.ServerVersion;

/**
 * The products and minor versions that the tests use, as servers or as recorded snapshots. {@code
 * TestedVersionsTest} checks that this list matches those servers and snapshots, and {@code
 * docs/reference/versions.md}.
 */
public final class TestedVersions {
  static final List<ServerVersion> ALL =
      List.of(
          vault("1.15"),
          vault("1.19"),
          vault("1.21"),
          vault("2.0"),
          openBao("2.6"),
          openBao("2.7"));

  private TestedVersions() {}

  public static ServerVersion newestFor(ServerVersion version) {
    return ALL.stream()
        .filter(testedVersion -> testedVersion.isOpenBao() == version.isOpenBao())
        .max(Comparator.comparing(testedVersion -> testedVersion.number().orElseThrow()))
        .orElseThrow();
  }

  /** Ignores patch numbers, and compares only with versions of the same product. */
  public static boolean isNewerThanTested(ServerVersion version) {
    return newestFor(version).isOlderThan(version.withoutPatch());
  }

  private static ServerVersion vault(String minorVersion) {
    return new ServerVersion(/* isOpenBao= */ false, Optional.of(Version.parse(minorVersion)));
  }

  private static ServerVersion openBao(String minorVersion) {
    return new ServerVersion(/* isOpenBao= */ true, Optional.of(Version.parse(minorVersion)));
  }
}
