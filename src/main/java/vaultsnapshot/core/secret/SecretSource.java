package vaultsnapshot.core.secret;

import java.time.Instant;
import vaultsnapshot.core.errors.ExplainedException;

/** Provides a cluster's Vault credentials and connection settings, usually from Secrets Manager. */
@FunctionalInterface
public interface SecretSource {
  /** Throws if the Secrets Manager secret can't be fetched, or its content is invalid. */
  ClusterSecret read(Instant deadline) throws ExplainedException;
}
