package vaultsnapshot.cli.plan.notes;

import java.util.List;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;

/** The wording for what a write does beyond changing fields. */
final class SideEffectTexts {
  private SideEffectTexts() {}

  static String message(SideEffect code, NoteRenderer renderer) {
    return switch (code) {
      case RECREATED -> "someone deleted and recreated it after the snapshot";
      case LOSES_VALUE -> "Vault keeps no copy of the current value";
      case KEEPS_VERSION ->
          (renderer.note().mayLoseVersion()
                  ? "supersedes version %s"
                  : "current version %s stays in its history")
              .formatted(renderer.quotedValue(0));
      case MATCHES_NEWER_SNAPSHOTS ->
          "matches the newer snapshots, so exclude it unless it is damaged too";
      case REVERTS_WRITES -> revertedWritesMessage(renderer);
      case ONLY_FIELDS ->
          "recovers only %s, and keeps all other fields and the metadata"
              .formatted(renderer.quotedValues());
      case HAS_LATER_VERSIONS ->
          "was written %s since the recovered version, so a later one may have newer values"
              .formatted(renderer.countAt(0, "time"));
      case FROM_LIVE_VERSION, FROM_START_VERSION ->
          "uses version %s (written %s)"
              .formatted(renderer.quotedValue(0), renderer.quotedValue(1));
      case START_VERSION_EVICTED ->
          "its version from your start time was evicted, so it gets the snapshot's value, which may be older";
      case MAY_ROUND_NUMBERS ->
          "Vault's API rounds large numbers, so this write may round those in "
              + renderer.quotedValues();
      case DESTROYS_VERSIONS ->
          "lowers max_versions, so writing a value permanently deletes the oldest versions";
      case EVICTS_VERSIONS ->
          "max_versions is reached, so Vault permanently deletes version "
              + renderer.quotedValues();
      case UNDELETES -> "undeletes version " + renderer.quotedValues();
      case DELETED_AFTER ->
          "delete_version_after will delete the recovered version in " + renderer.quotedValues();
      case REPLACES_EXPIRING_VERSION ->
          "writes a new version, because the current one is scheduled for deletion";
      case RENUMBERED -> "version %s becomes version 1".formatted(renderer.quotedValues());
      case METADATA_ONLY ->
          "only its metadata is recovered, because the secret has no version in the snapshot";
      case HAS_NO_VERSION -> // The secret in the cluster has metadata, but no version.
          "only the value is written, because its metadata already exists";
      case FROM_DESTROYED_VERSION ->
          "brings back the value of version %s, which someone has destroyed"
              .formatted(renderer.quotedValues());
      case GAINS_ALIAS_MEMBERS ->
          "this external group gets its alias back, so these entities join it: "
              + renderer.quotedValues();
      case REGAINS_ALIAS_MEMBERS ->
          "this external group gets its alias back, so these members from the snapshot rejoin it: "
              + renderer.quotedValues();
      case LOSES_ALIAS_MEMBERS ->
          "this external group loses its current alias, so these entities leave it: "
              + renderer.quotedValues();
      case UNDELETES_VERSIONS -> // Unlike in UNDELETES, the deletion was automatic.
          "cancels the deletion that delete_version_after set for version "
              + renderer.quotedValues();
      case SHARED_PATH -> // Another item has the same path, and the write goes to that one.
          IdentityPath.parseNamePath(renderer.itemPath().text()).isPresent()
              ? "overwrites the existing entity or group with the same name"
              : "this is the engine's configuration endpoint, not a secret";
      case EXPIRES_AT -> "expires at " + renderer.quotedValues();
      case UNAUTHENTICATED -> "this workflow can be run without a token";
      case RESETS_TO_DEFAULTS -> "resets the settings to their defaults";
      case REPLACES_DEFAULTS -> "replaces Vault's defaults with the snapshot's settings";
      case UNRECOGNIZED_RECORD ->
          "unrecognized storage entry; if it is a single-use credential that has been used, recovering it makes it valid again";
      case WITH_SECRET_IDS ->
          "with %s, which will work again even if destroyed or used up after the snapshot"
              .formatted(renderer.countAt(0, "secret ID"));
      case WITH_CREDENTIALS -> "with its credentials from the snapshot";
      case REPLACES_CREDENTIALS ->
          "reverts its %s; the current credentials may stop working"
              .formatted(renderer.unquotedValues());
      case REFILLS_CREDENTIALS -> "recovers its erased " + renderer.unquotedValues();
      case INVALIDATES_SECRET_IDS -> "invalidates " + renderer.countAt(0, "current secret ID");
      case DESTROYS_KEY ->
          "permanently deletes the current key, so anything it encrypted or signed becomes unusable";
      case OVERDUE_KEY -> "the recovered key is overdue, so Vault will rotate it within a minute";
      case RENAMES_KEY ->
          "renames the current key to %s; use that name for anything it encrypted or signed"
              .formatted(renderer.quotedPaths());
      case ADDS_KEY_VERSIONS -> "adds the key versions that only the snapshot has";
      case IMPORTS_KEY -> "imports the key, unless Vault already has it";
      case SETS_DEFAULT_ISSUER -> "makes the snapshot's default issuer the default again";
      case ORIGINAL_ID -> "with its original ID";
      case NEW_ID -> "gets a new ID";
      case RECREATED_DISABLED -> "recreated as a disabled entity, as it was in the snapshot";
      case TAKES_ALIAS ->
          "reassigns its alias to it, from the duplicate entity that Vault created at login: "
              + renderer.quotedValues();
      case DELETES_LOGIN_ENTITY ->
          "deletes %s, a duplicate entity that Vault auto-created at login; tokens issued to the duplicate stop working"
              .formatted(renderer.quotedValues());
      case DELETES_ENTITY -> "deletes the current entity with this name, whose tokens stop working";
      case DELETES_GROUP ->
          "deletes the current group with this name, whose members lose that group's policies";
      case LOSES_POLICIES -> "loses policies: " + renderer.quotedValues();
      case JOINS_GROUPS -> "rejoins groups: " + renderer.quotedValues();
      case REGAINS_SUBGROUPS -> "regains subgroups: " + renderer.quotedValues();
      case REVERTS_MFA_SECRETS -> "reverts its MFA secrets";
      case MAY_BE_NAMESAKE ->
          "looks like a copy that an interrupted run left unfinished, but could be someone's newer work with the same name";
      case MATCHED_BY_NAME ->
          "recovers the group membership for %s; it was matched by name only, so check that it is the same user or group as in the source cluster"
              .formatted(renderer.quotedPaths());
      case WHOLE_MOUNT -> "entire %s mount".formatted(renderer.quotedValues());
      case WITH_ITEMS -> "includes " + renderer.quotedValues();
      case WITHOUT_ITEMS ->
          "without %s that you didn't select".formatted(renderer.countAt(0, "item"));
      case REPLACES_EMPTY_MOUNT ->
          "replaces the current, empty %s mount and its settings"
              .formatted(renderer.quotedValues());
      case MOVES_MOUNT_ASIDE -> "the current mount moves to " + renderer.quotedPaths();
      case MOVES_ITEMS_ASIDE ->
          "clients no longer find these current items here: " + renderer.firstTenValues();
      case MOVES_MOUNT -> "moves back from " + renderer.quotedPaths();
      case REVOKES_LEASES ->
          "revokes its leases and tokens"
              + (renderer.quotedValues().isEmpty() ? "" : " (" + renderer.quotedValues() + ")");
      case IN_MOVED_MOUNT -> "its mount is now at " + renderer.quotedPaths();
      case REATTACHES_QUOTA ->
          "this quota currently doesn't limit the mount that it was created for; afterwards it will";
      case ROTATES_PASSWORD -> "rotates its password";
      // Without auto_rebuild, Vault signs the whole CRL again for each revocation.
      case REVOKES_CERTIFICATES ->
          "revokes %s again; in an existing engine, a thousand can take minutes"
              .formatted(renderer.countAt(0, "unexpired certificate"));
      case REBUILDS_CRL -> "rebuilds its missing CRL";
      case CHECKS_IN_ACCOUNTS ->
          "returns the recovered service accounts to the library (check-in), which rotates their passwords";
    };
  }

  private static String revertedWritesMessage(NoteRenderer renderer) {
    List<String> times = renderer.note().values().stream().skip(1).toList();
    return "was written %s since the recovered version (%s%s), and all of those writes are reverted"
        .formatted(
            renderer.countAt(0, "time"),
            times.size() < renderer.note().numberAt(0) ? "most recently " : "",
            ShellText.quoteAndJoin(times));
  }
}
