package vaultsnapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
  /** Each package may use only packages that stand below it, so there are no cycles. */
  private static final List<String> LAYERS =
      List.of(
          "lambda",
          "cli",
          "selection",
          "terminal",
          "recover",
          "restore",
          "audit",
          "backup",
          "catalog",
          "s3",
          "vault",
          "vault.discovery",
          "vault.login",
          "vault.http",
          "contents.rewrite",
          "contents",
          "archive",
          "stream",
          "tasks",
          "telemetry",
          "config",
          "errors",
          "text");

  private static final String ROOT = "vaultsnapshot.";

  private final JavaClasses classes =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("vaultsnapshot");

  @Test
  void packagesUseOnlyLowerLayers() {
    assertThat(classes.stream().map(ArchitectureTest::layer)).isSubsetOf(LAYERS);
    assertThat(
            classes.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(ArchitectureTest::usesHigherLayer)
                .map(Dependency::getDescription))
        .isEmpty();
  }

  private static boolean usesHigherLayer(Dependency dependency) {
    JavaClass target = dependency.getTargetClass();
    return target.getPackageName().startsWith(ROOT)
        && LAYERS.indexOf(layer(target)) < LAYERS.indexOf(layer(dependency.getOriginClass()));
  }

  private static String layer(JavaClass type) {
    return type.getPackageName().substring(ROOT.length());
  }
}
