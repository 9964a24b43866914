package vaultsnapshot.core.config;

import java.time.Instant;
import vaultsnapshot.core.errors.ExplainedException;

/** Provides a cluster's secret. */
@FunctionalInterface
public interface SecretSource {
  /**
   * Reads the secret.
   *
   * @throws ExplainedException if it can't be fetched, or its content can't be used
   */
  ClusterSecret read(Instant deadline) throws ExplainedException;

  /** Settings from the CLI's own variables. Every other source reads Secrets Manager. */
  record Given(ClusterSecret secret) implements SecretSource {
    @Override
    public ClusterSecret read(Instant deadline) {
      return secret;
    }
  }
}
