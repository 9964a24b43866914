package vaultsnapshot.recovery.snapshot.kv;

import java.util.Optional;

/**
 * A secret in a list, without its data.
 *
 * @param path the secret's path, including the mount's
 * @param newest nothing for KV v1, or if the secret has no version yet
 * @param isDeleted whether Vault returned no data for it when the snapshot was taken
 */
public record ListedSecret(String path, Optional<Version> newest, boolean isDeleted) {
  /** A version of a KV v2 secret, with its time as Vault's API prints it. */
  public record Version(long number, String createdTime) {}
}
