package vaultsnapshot.cli.restore;

/** What the plan and the result say only for {@code restore --new-keys}. */
final class NewKeysTexts {
  static final String WHY_REWRITTEN =
      "The CLI will encrypt the snapshot's data with this cluster's own keys. It needs the unseal keys (or auto-unseal access) for both the snapshot and this cluster.";

  static final String MODE =
      "A move with new keys: this cluster keeps its own keys, and takes over from the source cluster, which must already be stopped.";

  static final String LOST_LOGINS =
      "The snapshot's tokens won't work here. This cluster keeps its own root and batch tokens, and loses its other tokens.";

  static final String STILL_EXPOSED =
      "The snapshot's secrets, passwords and signing keys stay compromised until you replace them, and its leases can be renewed until you revoke them.";

  static final String REPLACE_CREDENTIALS_STEP =
      STILL_EXPOSED
          + " Do both before you let clients in: docs/outage/attack.md#replace-every-credential";

  static final String KEEP_OPTION_ADVICE =
      "Add --new-keys whenever you restore one of the old cluster's snapshots, or this cluster gets the exposed keys.";

  private NewKeysTexts() {}
}
