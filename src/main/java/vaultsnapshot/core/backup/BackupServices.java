package vaultsnapshot.core.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import vaultsnapshot.core.catalog.ObjectMetadata.TakenBy;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.Settings;
import vaultsnapshot.core.s3.PartBuffers;
import vaultsnapshot.core.secret.ClusterSecret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.secret.SecretSource;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.AwsIamLoginRequest;
import vaultsnapshot.core.vault.login.VaultToken;

/**
 * The services and settings that the Lambda handler or the CLI gives to a backup or setup check.
 *
 * @param buffers the buffers for multipart upload parts, shared by all uploads of this process
 * @param temporaryDirectory where the snapshot is downloaded to if {@code STAGING} is {@code tmp}
 */
public record BackupServices(
    TakenBy takenBy,
    Settings settings,
    SecretSource secretSource,
    SnapshotCatalog catalog,
    PartBuffers buffers,
    Log log,
    ProgressListener progressListener,
    InstantSource clock,
    Sleeper sleeper,
    Path temporaryDirectory) {
  /** Short enough to report a persistent 429 within the setup check's time limit. */
  private static final Duration MAX_RATE_LIMIT_WAIT = Duration.ofSeconds(30);

  /** The caller closes the client. */
  public VaultClient connect(ClusterSecret secret, Instant deadline) {
    return new VaultClient(
            secret.toVaultSettings(settings.vaultAddresses(), settings.proxy()),
            AwsIamLoginRequest.defaultSigner(clock),
            deadline)
        .withRateLimitWait(RateLimitWait.upTo(MAX_RATE_LIMIT_WAIT));
  }

  /** Logs in. A token from Secrets Manager is marked, so that errors say to replace it there. */
  public VaultSession logIn(VaultClient vault, ActiveNode node, Login login)
      throws VaultException, InterruptedException {
    // A token needs no login, but login() also rejects a response-wrapping token.
    VaultSession session = vault.login(node, login);
    return login instanceof Login.Token(Secret token) && takenBy != TakenBy.CLI
        ? new VaultSession(vault, node, new VaultToken(token, VaultToken.Kind.STORED))
        : session;
  }
}
