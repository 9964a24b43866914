package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;

/**
 * Makes all mistakes in one {@code recover}, and again in one {@code undo}, and pastes each run's
 * printed command twice. Clients must then see the state before the run, or the later work, unless
 * the plan warned of exactly that.
 */
@Tag("both-products-weekly")
@Tag("vault")
final class RevertRoundTripIT {
  @AutoClose private static OperatedCluster vault;
  @AutoClose private static PostgresServer postgres;

  private static final List<Trial> TRIALS = new ArrayList<>();

  private sealed interface Coverage {}

  private record Exemption(String reason) implements Coverage {}

  private enum Fixture implements Coverage {
    UNVERSIONED,
    OVERWRITTEN,
    RAISED_LIMIT,
    RAISED_LIMIT_OF_MOUNT,
    SOFT_DELETED,
    SOFT_DELETED_WITH_METADATA,
    REMOVED_EXPIRY,
    ADDED_EXPIRY,
    RECREATED_MOUNT,
    PASSWORD,
    LEAVER,
    EMPTIED_METHOD,
    MOVED_METHOD,
    RECREATED_ROLE,
    CHANGED_ROLE_ID,
    DELETED_ROLE,
    DESTROYED_SECRET_ID,
    DELETED_ENTITY,
    RECREATED_ENTITY,
    RECREATED_GROUP,
    DELETED_PARENT_GROUP,
    GROUP_ALIAS,
    ERASED_PASSWORD,
    MFA_SECRET,
    DATABASE,
    STATIC_ROLE,
    OIDC_KEY,
    ROTATED_KEY,
    RECREATED_KEY,
    KEY_WITHOUT_NEWEST_VERSION,
    DEFAULT_ISSUER,
    FIRST_SETTINGS;

    Mistake create(String name) {
      KvMistakes kv = new KvMistakes(vault, name);
      LoginMistakes logins = new LoginMistakes(vault, name);
      EngineMistakes engines = new EngineMistakes(vault, name);
      return switch (this) {
        case UNVERSIONED -> kv.unversioned();
        case OVERWRITTEN -> kv.overwritten();
        case RAISED_LIMIT -> kv.raisedLimit();
        case RAISED_LIMIT_OF_MOUNT -> kv.raisedLimitOfMount();
        case SOFT_DELETED -> kv.softDeleted();
        case SOFT_DELETED_WITH_METADATA -> kv.softDeletedWithMetadata();
        case REMOVED_EXPIRY -> kv.removedExpiry();
        case ADDED_EXPIRY -> kv.addedExpiry();
        case RECREATED_MOUNT -> kv.recreatedMount();
        case PASSWORD -> logins.password();
        case LEAVER -> logins.leaver();
        case EMPTIED_METHOD -> logins.emptiedMethod();
        case MOVED_METHOD -> logins.movedMethod();
        case RECREATED_ROLE -> logins.recreatedRole();
        case CHANGED_ROLE_ID -> logins.changedRoleId();
        case DELETED_ROLE -> logins.deletedRole();
        case DESTROYED_SECRET_ID -> logins.destroyedSecretId();
        case DELETED_ENTITY -> logins.deletedEntity();
        case RECREATED_ENTITY -> logins.recreatedEntity();
        case RECREATED_GROUP -> logins.recreatedGroup();
        case DELETED_PARENT_GROUP -> logins.deletedParentGroup();
        case GROUP_ALIAS -> logins.groupAlias();
        case ERASED_PASSWORD -> engines.erasedPassword(postgres);
        case MFA_SECRET -> logins.mfaSecret();
        case DATABASE -> engines.database(postgres);
        case STATIC_ROLE -> engines.staticRole(postgres);
        case OIDC_KEY -> engines.oidcKey();
        case ROTATED_KEY -> engines.rotatedKey();
        case RECREATED_KEY -> engines.recreatedKey();
        case KEY_WITHOUT_NEWEST_VERSION -> engines.keyWithoutNewestVersion();
        case DEFAULT_ISSUER -> engines.defaultIssuer();
        case FIRST_SETTINGS -> engines.firstSettings();
      };
    }

    /**
     * To {@code undo}, these rotations are routine. Only {@code undo} replaces a mount unasked, or
     * an MFA secret.
     */
    boolean isMadeBy(String command) {
      return switch (this) {
        case STATIC_ROLE, OIDC_KEY -> command.equals("recover");
        case RECREATED_MOUNT, EMPTIED_METHOD, MFA_SECRET -> command.equals("undo");
        default -> true;
      };
    }
  }

  private static Coverage coverageOf(SideEffect effect) {
    return switch (effect) {
      case LOSES_VALUE -> Fixture.UNVERSIONED;
      case KEEPS_VERSION, REVERTS_WRITES, FROM_DESTROYED_VERSION -> Fixture.OVERWRITTEN;
      case DESTROYS_VERSIONS -> Fixture.RAISED_LIMIT;
      case EVICTS_VERSIONS -> Fixture.RAISED_LIMIT_OF_MOUNT;

      case DELETED_AFTER -> Fixture.REMOVED_EXPIRY;
      case REPLACES_EXPIRING_VERSION, UNDELETES_VERSIONS -> Fixture.ADDED_EXPIRY;
      case MOVES_MOUNT_ASIDE, MOVES_ITEMS_ASIDE -> Fixture.RECREATED_MOUNT;
      case REPLACES_CREDENTIALS -> Fixture.PASSWORD;
      case WITH_CREDENTIALS -> Fixture.LEAVER;
      case WHOLE_MOUNT, WITH_ITEMS, REPLACES_EMPTY_MOUNT -> Fixture.EMPTIED_METHOD;
      case MOVES_MOUNT, REVOKES_LEASES, IN_MOVED_MOUNT -> Fixture.MOVED_METHOD;
      case RECREATED, INVALIDATES_SECRET_IDS -> Fixture.RECREATED_ROLE;
      case WITH_SECRET_IDS -> Fixture.DELETED_ROLE;
      case ORIGINAL_ID, DELETES_LOGIN_ENTITY, JOINS_GROUPS -> Fixture.DELETED_ENTITY;
      case DELETES_ENTITY, LOSES_POLICIES -> Fixture.RECREATED_ENTITY;
      case DELETES_GROUP -> Fixture.RECREATED_GROUP;
      case REGAINS_SUBGROUPS -> Fixture.DELETED_PARENT_GROUP;
      case LOSES_ALIAS_MEMBERS -> Fixture.GROUP_ALIAS;
      case REFILLS_CREDENTIALS -> Fixture.ERASED_PASSWORD;
      case REVERTS_MFA_SECRETS -> Fixture.MFA_SECRET;
      case ROTATES_PASSWORD -> Fixture.STATIC_ROLE;
      case DESTROYS_KEY -> Fixture.OIDC_KEY;
      case RENAMES_KEY -> Fixture.RECREATED_KEY;
      case ADDS_KEY_VERSIONS -> Fixture.KEY_WITHOUT_NEWEST_VERSION;
      case SETS_DEFAULT_ISSUER -> Fixture.DEFAULT_ISSUER;
      case RESETS_TO_DEFAULTS -> Fixture.FIRST_SETTINGS;
      case UNDELETES ->
          new Exemption("Only without --overwrite. The value stays, as in SOFT_DELETED.");
      case ONLY_FIELDS, HAS_LATER_VERSIONS, FROM_LIVE_VERSION, MAY_ROUND_NUMBERS ->
          new Exemption("Only with --field or --live-version, whose runs ChosenFieldsIT reverts.");
      case FROM_START_VERSION, START_VERSION_EVICTED ->
          new Exemption("Only with times, whose run SecretTimesIT reverts.");
      case MATCHES_NEWER_SNAPSHOTS -> new Exemption("Only a warning about an ordinary write.");
      case MAY_BE_NAMESAKE -> new Exemption("Only for an entity that an interrupted run created.");
      case TAKES_ALIAS -> new Exemption("Only without a pause, for an entity that stays.");
      case GAINS_ALIAS_MEMBERS, REGAINS_ALIAS_MEMBERS ->
          new Exemption("The same write as in GROUP_ALIAS, with other members.");
      case REPLACES_DEFAULTS ->
          new Exemption("The revert of FIRST_SETTINGS, whose run is its revert.");
      case RENUMBERED,
          METADATA_ONLY,
          HAS_NO_VERSION,
          EXPIRES_AT,
          IMPORTS_KEY,
          NEW_ID,
          RECREATED_DISABLED,
          WITHOUT_ITEMS ->
          new Exemption("Describes what the run creates, which the plan says stays.");
      case SHARED_PATH, UNAUTHENTICATED, MATCHED_BY_NAME ->
          new Exemption("Describes the item, and adds nothing to its write.");
      case REBUILDS_CRL, REVOKES_CERTIFICATES, CHECKS_IN_ACCOUNTS, REATTACHES_QUOTA ->
          new Exemption("Makes a recovered CA, library or mount work, and stays with it.");
      case OVERDUE_KEY -> new Exemption("The rotation is the later work of OIDC_KEY.");
      case UNRECOGNIZED_RECORD ->
          new Exemption("Only an external plugin's clients can observe such a record.");
    };
  }

  /** One mistake, and what its checks saw at each point. */
  private static final class Trial {
    final Fixture fixture;
    final boolean hasLaterWork;
    final String name;
    final Mistake mistake;
    final List<List<Object>> afterPastes = new ArrayList<>();
    List<Object> beforeRun;
    List<Object> afterRun;
    List<Object> beforeRevert;
    List<Note.Code> effects;
    String output;
    String outputOfRevert = "";

    Trial(String command, Fixture fixture, boolean hasLaterWork) {
      this.fixture = fixture;
      this.hasLaterWork = hasLaterWork;
      this.name =
          (command + "_" + fixture + (hasLaterWork ? "_edited" : "_alone"))
              .toLowerCase(Locale.ROOT);
      this.mistake = fixture.create(name);
    }

    boolean wasWarnedOf(String warning) {
      String ownPath = "[^)\\n]*" + name;
      return warning.equals("created items")
          ? printed("even if you revert: .*created items") && printed("\\+ " + ownPath)
          : printed("even if you revert: .*" + warning + " \\(" + ownPath);
    }

    private boolean printed(String pattern) {
      return Pattern.compile(pattern).matcher(output).find();
    }

    void judge() {
      String story =
          (output + outputOfRevert)
              .lines()
              .filter(line -> line.matches(" *\\S+ \\S*" + name + ".*"))
              .collect(Collectors.joining("\n"));
      assertThat(afterRun).as("The run changes something: %s", story).isNotEqualTo(beforeRun);
      assertThat(!beforeRevert.equals(afterRun)).as("There is later work").isEqualTo(hasLaterWork);
      List<Object> expected = new ArrayList<>();
      for (int i = 0; i < beforeRun.size(); i++) {
        boolean isLaterWork = !beforeRevert.get(i).equals(afterRun.get(i));
        boolean isExcused = mistake.checks.get(i).excuse().filter(this::wasWarnedOf).isPresent();
        expected.add(
            (isLaterWork ? beforeRevert : isExcused ? afterPastes.getFirst() : beforeRun).get(i));
      }
      assertThat(afterPastes).as(story).isEqualTo(List.of(expected, expected));
    }
  }

  @BeforeAll
  static void makeMistakesAndRevertThem() {

    postgres = PostgresServer.start();
    vault = new OperatedCluster(1);
    Stream.of("recover", "undo").forEach(RevertRoundTripIT::play);
  }

  private static void play(String command) {
    List<Trial> trials =
        Stream.of(Fixture.values())
            .filter(fixture -> fixture.isMadeBy(command))
            .flatMap(fixture ->
                Stream.of(new Trial(command, fixture, false), new Trial(command, fixture, true)))
            .toList();
    String snapshot = vault.snapshot();
    for (Trial trial : trials) {
      trial.mistake.change.run();
      trial.beforeRun = trial.mistake.observe();
    }
    JsonPlan plan = JsonPlan.parse(run(command, snapshot, trials, "--dry-run", "--json").out());
    Result run = run(command, snapshot, trials);
    PrintedCommand printed = RevertIT.commandOf(run);
    for (Trial trial : trials) {
      trial.output = run.out();
      trial.effects =
          plan.changes().keySet().stream()
              .filter(path -> path.contains(trial.name))
              .flatMap(path -> plan.codes(path).stream())
              .toList();
      trial.mistake.afterRun.run();
      trial.afterRun = trial.mistake.observe();
      trial.beforeRevert = trial.afterRun;
      if (trial.hasLaterWork) {
        trial.mistake.laterWork.run();
        trial.beforeRevert = trial.mistake.observe();
      }
    }
    for (int paste = 0; paste < 2; paste++) {
      Result revert = vault.paste(printed, "--confirm", "127.0.0.1");

      // Some of the later work conflicts.
      String output = revert.assertExitCode(3).output();
      assertThat(output.contains("Plan: no changes")).as(output).isEqualTo(paste == 1);
      for (Trial trial : trials) {
        trial.outputOfRevert += revert.out();
        trial.afterPastes.add(trial.mistake.observe());
      }
    }
    TRIALS.addAll(trials);
  }

  private static Result run(
      String command, String snapshot, List<Trial> trials, String... options) {
    List<String> words = new ArrayList<>(List.of(options));
    if (command.equals("recover")) {
      trials.forEach(trial -> words.addAll(trial.mistake.paths));
      words.addAll(List.of("--overwrite", "--old-credentials", "--exact"));
      return vault.recover(snapshot, words.toArray(String[]::new));
    }
    words.add(snapshot);
    trials.stream()
        .filter(trial -> trial.mistake.replacesCredentials)
        .flatMap(trial -> trial.mistake.paths.stream())
        .forEach(path -> words.add("--old-credentials=" + path));
    return vault.undo(words.toArray(String[]::new));
  }

  @TestFactory
  Stream<DynamicTest> clientsSeeTheFormerStateOrTheLaterWork() {
    return DynamicTest.stream(TRIALS.stream(), trial -> trial.name, Trial::judge);
  }

  @Test
  void eachFixtureHasItsSideEffects() {
    assertThat(SideEffect.values())
        .filteredOn(effect ->
            coverageOf(effect) instanceof Fixture fixture
                && TRIALS.stream()
                    .noneMatch(trial -> trial.fixture == fixture && trial.effects.contains(effect)))
        .isEmpty();
  }
}
