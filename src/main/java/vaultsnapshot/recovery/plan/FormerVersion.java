package vaultsnapshot.recovery.plan;

import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * An earlier KV v2 version, to which {@code vault kv rollback} can return. That command refuses a
 * version with a deletion time, even a future one.
 *
 * @param secret the secret's path in the running cluster
 */
public record FormerVersion(String namespace, FullPath secret, long number) {}
