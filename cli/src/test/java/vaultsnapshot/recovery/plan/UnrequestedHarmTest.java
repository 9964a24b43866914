package vaultsnapshot.recovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.support.Repository;

/**
 * Decides for each note code whether it is information, or harm that nobody may have asked for. A
 * warning is no fix for such harm, so it needs a test which shows that the CLI avoids it or stops.
 * The switches have no default, so a new code doesn't compile without a decision.
 */
final class UnrequestedHarmTest {
  sealed interface Decision {}

  private enum OnlyANote implements Decision {
    INFORMATION,
    /** It can do harm, but refusing it would also stop runs that give the right result. */
    DOUBTFUL
  }

  record Harm(String testClass, String testMethod) implements Decision {}

  private static Decision decide(Note.Code code) {
    return switch (code) {
      case SideEffect effect -> decideOn(effect);
      case OmissionReason reason -> decideOn(reason);
      case PlanNotice notice -> decideOn(notice);
      case SnapshotWarning warning -> decideOn(warning);
      // These say why an item isn't written, or what remains to be repaired.
      case ItemProblem _, MergeSkipReason _ -> OnlyANote.INFORMATION;
    };
  }

  private static Decision decideOn(SideEffect code) {
    return switch (code) {
      case DESTROYS_VERSIONS -> new Harm("VersionLimitsIT", "raisedLimitStaysUnlessYouOverwrite");
      case EVICTS_VERSIONS ->
          new Harm("VersionLimitsIT", "softDeletedVersionIsOnlyEvictedWithOverwriteAndABackup");
      case MAY_BE_NAMESAKE ->
          new Harm("FailedWritesIT", "onlyAPersonFinishesAnEntityThatCouldBeANewColleagues");
      case LOSES_VALUE -> new Harm("RevertIT", "scriptStopsOnAFullDisk");
      case MAY_ROUND_NUMBERS,
          DELETED_AFTER,
          UNRECOGNIZED_RECORD,
          WITH_SECRET_IDS,
          GAINS_ALIAS_MEMBERS,
          MATCHED_BY_NAME,
          REVOKES_LEASES ->
          OnlyANote.DOUBTFUL;
      // These describe the write that the user has asked for.
      case RECREATED,
          KEEPS_VERSION,
          REVERTS_WRITES,
          ONLY_FIELDS,
          HAS_LATER_VERSIONS,
          FROM_LIVE_VERSION,
          UNDELETES,
          REPLACES_EXPIRING_VERSION,
          RENUMBERED,
          METADATA_ONLY,
          HAS_NO_VERSION,
          FROM_DESTROYED_VERSION,
          UNDELETES_VERSIONS,
          SHARED_PATH,
          EXPIRES_AT,
          UNAUTHENTICATED,
          RESETS_TO_DEFAULTS,
          REPLACES_DEFAULTS,
          WITH_CREDENTIALS,
          REPLACES_CREDENTIALS,
          REFILLS_CREDENTIALS,
          INVALIDATES_SECRET_IDS,
          DESTROYS_KEY,
          OVERDUE_KEY,
          RENAMES_KEY,
          ADDS_KEY_VERSIONS,
          IMPORTS_KEY,
          REVOKES_CERTIFICATES,
          SETS_DEFAULT_ISSUER,
          ORIGINAL_ID,
          NEW_ID,
          RECREATED_DISABLED,
          TAKES_ALIAS,
          DELETES_LOGIN_ENTITY,
          DELETES_ENTITY,
          DELETES_GROUP,
          LOSES_POLICIES,
          JOINS_GROUPS,
          REGAINS_SUBGROUPS,
          REGAINS_ALIAS_MEMBERS,
          LOSES_ALIAS_MEMBERS,
          REVERTS_MFA_SECRETS,
          WHOLE_MOUNT,
          WITH_ITEMS,
          WITHOUT_ITEMS,
          REPLACES_EMPTY_MOUNT,
          MOVES_MOUNT_ASIDE,
          MOVES_ITEMS_ASIDE,
          MOVES_MOUNT,
          IN_MOVED_MOUNT,
          REATTACHES_QUOTA,
          ROTATES_PASSWORD,
          REBUILDS_CRL,
          CHECKS_IN_ACCOUNTS ->
          OnlyANote.INFORMATION;
    };
  }

  private static Decision decideOn(OmissionReason code) {
    return switch (code) {
      case UNREADABLE_LIMITS -> new Harm("VersionLimitsIT", "unreadableLimitOfOneNeedsOverwrite");
      case UNSUPPORTED_RESTRICTION ->
          new Harm("MissingRestrictionsIT", "onlyAPersonAcceptsARoleThatLosesARestriction");
      case UNCHECKED_REFERENCE, ISSUER_ID, ISSUER_REPLACED -> OnlyANote.DOUBTFUL;
      // These say what is left as it is, or what no API can recover.
      case ADDED,
          DIFFERS,
          UNCOMPARED,
          SCHEDULED_DELETION,
          UNSUPPORTED_FIELDS,
          UNREADABLE_TUNING,
          KEPT_MAX_VERSIONS,
          NEWER_KEY_VERSIONS,
          ID_OF_COPY,
          ID_IN_OTHER_CLUSTER,
          ALIAS_IDS,
          MFA_SECRETS,
          CYCLIC_SUBGROUPS,
          ISSUER_NOT_RECOVERED ->
          OnlyANote.INFORMATION;
    };
  }

  private static Decision decideOn(PlanNotice code) {
    return switch (code) {
      case WIDER_THAN_REQUESTED -> new Harm("ColleaguesIT", "scriptKeepsAnEarlierWrite");
      case WITHOUT_PKI_HISTORY -> new Harm("RevocationsIT", "revocationsReturnWithTheirCa");
      case RESTRICTIONS_MISSING ->
          new Harm("MissingRestrictionsIT", "userReturnsOnlyWithItsEntity");
      case LOST_WRITES -> new Harm("PauseGateIT", "noAcknowledgedWriteIsLost");
      case CREATED_ACCESS_MAY_WIDEN,
          UNPROVEN_CLUSTER_ID,
          OUTDATED_ITEMS,
          DIFFERENT_ENGINE,
          KV_EXPIRY_CHANGED,
          DATABASE_PASSWORDS,
          POLICIES_MISSING ->
          OnlyANote.DOUBTFUL;
      // These explain the plan or its result, or state what no snapshot can know.
      case REVERTS_RUN,
          SERVER_UPGRADED,
          NEWER_SNAPSHOT,
          ITEMS_LEFT_BEHIND,
          OVERWRITE_ASSUMED,
          VERSION_CHOSEN_BY_DATE,
          NEW_IDS,
          EXACT_KEEPS_IDS,
          ENABLES_ENGINE,
          FOLLOWS_MOVED_MOUNT,
          WAS_KV_V1,
          WITHOUT_KV_HISTORY,
          WITHOUT_WRAPPING_KEY,
          WHOLE_MOUNTS,
          ADDED_SINCE,
          CREDENTIALS_CHANGED_SINCE,
          ISSUED_SINCE,
          TOKENS_REVOKED,
          ALREADY_MOUNTED,
          AFFECTS_OWN_TOKEN,
          ACCESS_CHANGES_BLOCKED,
          CLUSTER_NEEDS_ATTENTION ->
          OnlyANote.INFORMATION;
    };
  }

  private static Decision decideOn(SnapshotWarning code) {
    return switch (code) {
      case OTHER_CLUSTER -> new Harm("RecoverSecretsIT", "secretOfAnotherClusterNeedsTheHostName");
      case SEAL_KEY_UNAVAILABLE ->
          new Harm("StaticSealIT", "undoNeedsAReviewIfNoKeyVouchesForTheSnapshot");
      case TWO_SEAL_KEYS,
          MAY_BE_OTHER_CLUSTER,
          OTHER_SEAL_KEY,
          DOUBTFUL_TIME,
          SEVERAL_CLUSTERS,
          OTHER_NODES ->
          OnlyANote.DOUBTFUL;
      // These say that a check couldn't run, or found nothing certain.
      case SPARE_KEY_USED,
          NO_CLUSTER_ID,
          SEAL_KEY_NOT_COMPARED,
          SEAL_KEY_UNCONFIRMED,
          RAFT_INDEX_DROPS ->
          OnlyANote.INFORMATION;
    };
  }

  static Stream<Decision> harms() {
    return Stream.of(Note.Code.class.getPermittedSubclasses())
        .flatMap(type -> Stream.of(type.getEnumConstants()))
        .map(code -> decide((Note.Code) code))
        .filter(Harm.class::isInstance);
  }

  @ParameterizedTest
  @MethodSource("harms")
  void harmHasATestThatPreventsIt(Harm harm) throws IOException {
    try (Stream<Path> files = Files.walk(Repository.file("cli/src/test/java"))) {
      List<Path> sources = files.filter(file -> file.endsWith(harm.testClass() + ".java")).toList();

      assertThat(sources).hasSize(1);
      assertThat(sources.getFirst()).content().contains("void " + harm.testMethod() + "(");
    }
  }
}
