package vaultsnapshot.recovery.snapshot.kv;

import java.util.Optional;

/**
 * A KV secret in a listing, without its data.
 *
 * @param path the secret's path, including the mount path
 * @param newest the newest version, or empty for KV v1 or if the secret has no version yet
 * @param isDeleted whether the newest version was soft-deleted, destroyed or missing when the
 *     snapshot was taken
 */
public record ListedSecret(String path, Optional<Version> newest, boolean isDeleted) {
  /** A version of a KV v2 secret, with its creation time as Vault's API formats it. */
  public record Version(long number, String createdTime) {}
}
