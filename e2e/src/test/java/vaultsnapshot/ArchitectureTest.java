package vaultsnapshot;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.lambda.AuditHandler;
import vaultsnapshot.lambda.SnapshotHandler;
import vaultsnapshot.recovery.trust.CheckedSnapshot;
import vaultsnapshot.support.Repository;

final class ArchitectureTest {
  /** The folders, and the folders that each may use. */
  private static final Map<String, Set<String>> FOLDERS =
      Map.of(
          "lambda",
          Set.of("lambda", "core"),
          "cli",
          Set.of("cli", "stack", "recovery", "account", "vault", "files", "core"),
          "stack",
          Set.of("stack", "account", "vault", "files", "core"),
          "recovery",
          Set.of("recovery", "account", "vault", "files", "core"),
          "account",
          Set.of("account", "files", "core"),
          "vault",
          Set.of("vault", "files", "core"),
          "files",
          Set.of("files"),
          "core",
          Set.of("core"));

  /** Each package may use only packages that stand below it, so there are no cycles. */
  private static final List<String> LAYERS =
      List.of(
          "lambda",
          "lambda.audit",
          "lambda.check",
          "cli",
          "cli.help",
          "cli.restore",
          "cli.recover",
          "cli.undo",
          "cli.approval",
          "cli.revert",
          "cli.pause",
          "cli.stack",
          "cli.inspect",
          "cli.cluster",
          "cli.backups",
          "cli.plan.saved",
          "cli.plan.text",
          "cli.plan.notes",
          "cli.plan.policy",
          "cli.plan",
          "cli.plan.suggest",
          "cli.options",
          "cli.selection",
          "cli.advice",
          "cli.context",
          "cli.terminal",
          "stack.status",
          "stack.check",
          "stack.setup",
          "stack",
          "stack.samconfig",
          "recovery.search",
          "recovery.undo",
          "recovery.recover",
          "recovery.recover.api",
          "recovery.recover.identity",
          "recovery.recover.records",
          "recovery.recover.model",
          "recovery.restrictions",
          "recovery.write",
          "recovery.write.roles",
          "recovery.write.identity",
          "recovery.write.api",
          "recovery.apply",
          "recovery.saved",
          "recovery.pause",
          "recovery.compare",
          "recovery.merge",
          "recovery.trust",
          "recovery.plan",
          "recovery.server",
          "recovery.restore",
          "recovery.restore.check",
          "recovery.restore.consequences",
          "recovery.restore.send",
          "recovery.access",
          "recovery.inspect.diff",
          "recovery.inspect.usage",
          "recovery.listing",
          "recovery.history",
          "recovery.foreign",
          "recovery.gate",
          "recovery.cluster",
          "recovery.snapshot.edit",
          "recovery.snapshot.products",
          "recovery.snapshot.damage",
          "recovery.snapshot.paths",
          "recovery.snapshot.items",
          "recovery.snapshot.kv",
          "recovery.snapshot.unseal",
          "recovery.snapshot.spare",
          "recovery.snapshot.origin",
          "recovery.snapshot.leases",
          "recovery.snapshot",
          "recovery.snapshot.mounts",
          "recovery.snapshot.names",
          "recovery.snapshot.seal",
          "recovery.snapshot.storage",
          "recovery.snapshot.unpacked",
          "recovery.tasks",
          "account",
          "vault",
          "files",
          "core.backup",
          "core.catalog",
          "core.s3",
          "core.vault",
          "core.vault.discovery",
          "core.vault.login",
          "core.vault.http",
          "core.archive",
          "core.stream",
          "core.tasks",
          "core.telemetry",
          "core.event",
          "core.secret",
          "core.aws",
          "core.config",
          "core.errors",
          "core.text");

  private static final String ROOT = "vaultsnapshot.";

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          // That option knows only the directory test-classes, and Maven may pass a module's test
          // jar.
          .withImportOption(location -> !location.contains("-tests.jar"))
          .importPackages("vaultsnapshot");

  @Test
  void foldersUseOnlyWhatTheyMay() {
    // All of the CLI overlaps its requests with one mechanism, which uses nothing else in recovery.
    assertThat(
            dependencies((from, to) ->
                !FOLDERS.get(folder(from)).contains(folder(to))
                    && !(folder(from).equals("stack") && to.equals("recovery.tasks"))))
        .isEmpty();
  }

  @Test
  void packagesUseOnlyLowerLayers() {
    assertThat(CLASSES.stream().map(ArchitectureTest::layer)).isSubsetOf(LAYERS);
    assertThat(dependencies((from, to) -> LAYERS.indexOf(to) < LAYERS.indexOf(from))).isEmpty();
  }

  /** All of {@code core} is deployed, so what only the CLI needs belongs elsewhere. */
  @Test
  void handlersReachEveryClassInCore() {
    Set<JavaClass> reached = new HashSet<>();
    Deque<JavaClass> unread =
        new ArrayDeque<>(
            List.of(CLASSES.get(SnapshotHandler.class), CLASSES.get(AuditHandler.class)));
    while (!unread.isEmpty()) {
      JavaClass type = unread.remove();
      if (type.getName().startsWith(ROOT) && reached.add(type)) {
        type.getEnclosingClass().ifPresent(unread::add);
        type.getDirectDependenciesFromSelf()
            .forEach(each -> unread.add(each.getTargetClass().getBaseComponentType()));
      }
    }

    assertThat(CLASSES)
        .filteredOn(type -> layer(type).startsWith("core") && type.isTopLevelClass())
        .filteredOn(type -> !reached.contains(type) && !type.getName().endsWith("package-info"))
        .extracting(JavaClass::getSimpleName)
        .containsExactlyInAnyOrder(
            // The functions use its constants, which the compiler inlines.
            "ConnectionHelp",
            // It needs a dozen private parts of GzipReader and CompressedInput.
            "OuterGzip");
  }

  /** Each request to Vault has a {@link VaultOperation}, which determines its HTTP method. */
  @Test
  void functionWritesNothingToVaultButItsToken() {
    Set<String> reads =
        Set.of("HEALTH", "SEAL_STATUS", "LEADER", "FORWARDING", "WEB_PAGE", "SNAPSHOT");
    Set<String> ownToken =
        Set.of("LOGIN", "RENEW", "REVOKE", "LOOK_UP_TOKEN", "LOOK_UP_WRAPPING", "CAPABILITIES");

    assertThat(VaultOperation.class.getFields())
        .extracting(Field::getName)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(reads.stream(), ownToken.stream()).toList());
    assertThat(CLASSES.get(VaultOperation.class).getCodeUnitAccessesToSelf())
        .filteredOn(use -> Set.of("of", "<init>").contains(use.getName()))
        .extracting(use -> use.getOriginOwner().getSimpleName())
        .containsOnly("VaultOperation", "CliOperations");
  }

  /** The layers alone would allow a cycle through a subpackage. */
  @Test
  void packagesUnderRecoveryHaveNoCycles() {
    slices().matching("vaultsnapshot.recovery.(*)..").should().beFreeOfCycles().check(CLASSES);
  }

  /** A rule that one of them needs from the other belongs into {@code merge} or {@code write}. */
  @Test
  void undoUsesNothingOfRecover() {
    assertThat(
            dependencies((from, to) ->
                from.startsWith("recovery.undo") && to.startsWith("recovery.recover")))
        .isEmpty();
  }

  /** What another command needs from {@code restore} belongs in {@code cli.cluster}. */
  @Test
  void onlyTheListOfCommandsUsesRestore() {
    noClasses()
        .that()
        .resideOutsideOfPackage(ROOT + "cli.restore")
        .and()
        .doNotHaveFullyQualifiedName(ROOT + "cli.Commands")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(ROOT + "cli.restore")
        .check(CLASSES);
  }

  /** A command that decrypted a stored snapshot in another way would skip its checks. */
  @Test
  void onlyTheGateOpensAndChecksSnapshots() {
    Set<String> callers =
        CLASSES.stream()
            .flatMap(type -> type.getAccessesFromSelf().stream())
            .filter(access ->
                (access.getTargetOwner().getSimpleName() + "." + access.getName())
                    .matches(
                        "(SealedSnapshot|SnapshotUnsealer|SpareKeys)\\.unseal.*|UnsealedSnapshot\\.<init>|Provenance\\.of"))
            .map(access -> access.getOriginOwner())
            .filter(type ->
                !layer(type).matches("recovery\\.(trust|snapshot|snapshot\\.(unseal|spare))"))
            .map(JavaClass::getSimpleName)
            .collect(Collectors.toSet());

    // These open only snapshots that they have just taken or written. SourceTrustCheck repeats
    // the comparison of keys, with the snapshot that is merged into.
    assertThat(callers)
        .containsExactlyInAnyOrder(
            "SourceTrustCheck",
            "MergeVerification",
            "PauseRunner",
            "PausedRestore",
            "TemporaryServer");
  }

  @Test
  void onlyTheGateCreatesACheckedSnapshot() {
    assertThat(CLASSES.get(CheckedSnapshot.class).getConstructorCallsToSelf())
        .extracting(call -> call.getOriginOwner().getSimpleName())
        .containsOnly("SnapshotGate", "CheckedSnapshot");
  }

  /** A command that is assembled elsewhere loses its target, its options or its quotes. */
  @Test
  void onlyTheRendererNamesTheProgram() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(CommandRenderer.class)
        .should()
        .callMethod(CommandContext.class, "programName")
        .check(CLASSES);
  }

  /** Rewording a message must not change what the program does. */
  @Test
  void onlyMessagesOfOtherSystemsAreCompared() throws IOException {
    Pattern comparison =
        Pattern.compile(
            "[mM]essage(\\(\\w*\\))?\\s*\\.(contains|startsWith|endsWith|matches|equals)\\(");
    List<String> comparing = new ArrayList<>();
    try (Stream<Path> function = Files.walk(Repository.file("src/main/java"));
        Stream<Path> cli = Files.walk(Repository.file("cli/src/main/java"))) {
      for (Path file : Stream.concat(function, cli).filter(Files::isRegularFile).toList()) {
        if (comparison.matcher(Files.readString(file)).find()) {
          comparing.add(file.getFileName().toString().replace(".java", ""));
        }
      }
    }
    // AWS and the JDK have no codes for these errors. Failures only looks for a full stop.
    assertThat(comparing)
        .containsExactlyInAnyOrder(
            "AwsSettingsError",
            "BackupStack",
            "ConnectionErrorMapper",
            "FailureReporter",
            "Failures",
            "LiveSecret",
            "MountRepair",
            "PauseGate",
            "S3ErrorHints",
            "S3ErrorMapper",
            "SecretStore");
  }

  /** Templates, launchers and users' alarms have these names. */
  @Test
  void releasedClassesKeepTheirNames() {
    assertThat(CLASSES.stream().map(JavaClass::getName))
        .contains(
            "vaultsnapshot.cli.Main",
            "vaultsnapshot.lambda.AuditHandler",
            "vaultsnapshot.lambda.InvocationFailedException",
            "vaultsnapshot.lambda.SnapshotHandler");
  }

  /** Describes the dependencies between our packages that match. */
  private static Stream<String> dependencies(BiPredicate<String, String> matches) {
    return CLASSES.stream()
        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
        .filter(use -> use.getTargetClass().getPackageName().startsWith(ROOT))
        .filter(use -> matches.test(layer(use.getOriginClass()), layer(use.getTargetClass())))
        .map(Dependency::getDescription);
  }

  private static String layer(JavaClass type) {
    return type.getPackageName().substring(ROOT.length());
  }

  private static String folder(String layer) {
    return layer.replaceFirst("\\..*", "");
  }
}
