package vaultsnapshot.recovery.plan;

import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * An earlier KV v2 version that stays readable, unless a {@code max_versions} that the token can't
 * read evicts it.
 *
 * @param secretPath the secret's path in the running cluster
 * @param hasDeletionTime whether it has a future deletion time, for which {@code vault kv rollback}
 *     refuses it
 */
public record KeptKvVersion(
    String namespace, FullPath secretPath, long number, boolean hasDeletionTime) {}
