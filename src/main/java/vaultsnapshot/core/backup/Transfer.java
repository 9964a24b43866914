package vaultsnapshot.core.backup;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import vaultsnapshot.core.archive.ArchiveVerifier;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.VerifiedSnapshot;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.s3.SnapshotUpload;
import vaultsnapshot.core.s3.UnclearCommitException;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.stream.TeeInputStream;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.core.tasks.DeadlineCall;
import vaultsnapshot.core.vault.SnapshotDownload;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.SessionEndResult;
import vaultsnapshot.core.vault.login.VaultToken;

/**
 * Transfers one snapshot: logs in to the active node, downloads and verifies the snapshot, and
 * uploads it to S3. The snapshot becomes visible in the bucket only when the multipart upload is
 * completed.
 *
 * <p>The Vault token is revoked afterwards, or before the upload if {@code STAGING} is {@code tmp}.
 */
final class Transfer {
  private final BackupContext context;
  private final BackupState state;
  private final StageTimer stageTimer;
  private final VaultClient vault;
  private final Login login;
  private final Optional<BucketObject> previousSnapshot;

  /**
   * The Vault session that all attempts share, because an AppRole secret ID may be valid for one
   * login only. Empty before the login and after the session has ended.
   */
  private Optional<VaultSession> session = Optional.empty();

  /** Creates a transfer, to be run once. {@code previousSnapshot} is the bucket's newest. */
  Transfer(
      BackupContext context,
      BackupState state,
      VaultClient vault,
      Login login,
      Optional<BucketObject> previousSnapshot) {
    this.context = context;
    this.state = state;
    this.stageTimer = state.stageTimer();
    this.vault = vault;
    this.login = login;
    this.previousSnapshot = previousSnapshot;
  }

  /** Tries until the snapshot is stored. Revokes the token even if all attempts fail. */
  CommittedSnapshot run() throws IOException, InterruptedException {
    try {
      return switch (context.services().settings().staging()) {
        case STREAM -> state.runWithRetries(this::transferByStreaming);
        case TMP -> transferThroughFile();
      };
    } finally {
      endSession();
    }
  }

  /** Verifies and uploads the snapshot while it is being downloaded. */
  private CommittedSnapshot transferByStreaming() throws IOException, InterruptedException {
    try (Download download = startDownload();
        SnapshotUpload upload = startUpload(download, BackupStage.TRANSFER)) {
      VerifiedSnapshot snapshot =
          timeWithDeadline(
              BackupStage.TRANSFER,
              () -> verifyAndUpload(download, upload),
              download.body()::abort);
      download.node().requireFreshIndex(snapshot.meta().index());
      return commit(upload, snapshot);
    }
  }

  private VerifiedSnapshot verifyAndUpload(Download download, SnapshotUpload upload)
      throws IOException, InterruptedException {
    VerifiedSnapshot verified =
        ArchiveVerifier.verify(new TeeInputStream(bodyWithProgress(download), upload));
    upload.sendRemainingParts();
    return verified;
  }

  /** Downloads the snapshot to a file first. If the upload fails, only the upload is repeated. */
  private CommittedSnapshot transferThroughFile() throws IOException, InterruptedException {
    stageTimer.prepare(BackupStage.DOWNLOAD);
    try (TempFile file = TempFile.createIn(context.services().temporaryDirectory())) {
      StagedSnapshot staged = state.runWithRetries(() -> downloadTo(file));
      stageTimer.timeAction(BackupStage.REVOKE, this::endSession);
      return state.runWithRetries(() -> uploadFile(staged));
    }
  }

  private StagedSnapshot downloadTo(TempFile file) throws IOException, InterruptedException {
    file.clear();
    Download download = startDownload();
    try (download) {
      timeWithDeadline(
          BackupStage.DOWNLOAD,
          () -> bodyWithProgress(download).transferTo(file),
          download.body()::abort);
    }
    // Verify only after the download. Doing both at once would slow the download, and keep Vault
    // busy for longer.
    VerifiedSnapshot snapshot =
        timeWithDeadline(BackupStage.VERIFY, () -> ArchiveVerifier.verify(file.open()), () -> {});
    download.node().requireFreshIndex(snapshot.meta().index());
    return new StagedSnapshot(file, snapshot, download);
  }

  private CommittedSnapshot uploadFile(StagedSnapshot staged)
      throws IOException, InterruptedException {
    try (SnapshotUpload upload = startUpload(staged.download(), BackupStage.UPLOAD)) {
      timeWithDeadline(BackupStage.UPLOAD, () -> sendFileParts(staged, upload), () -> {});
      return commit(upload, staged.verified());
    }
  }

  /** Returns the number of bytes uploaded. */
  private long sendFileParts(StagedSnapshot staged, SnapshotUpload upload)
      throws IOException, InterruptedException {
    Optional<Long> sizeBytes = Optional.of(staged.verified().sizeBytes());
    long uploadedBytes = withProgress(staged.file().open(), sizeBytes).transferTo(upload);
    upload.sendRemainingParts();
    return uploadedBytes;
  }

  /** Revokes a token that the run logged in for, or renews one that it was given. */
  private void endSession() throws InterruptedException {
    if (session.isEmpty()) {
      return;
    }
    BackupWarnings warnings = new BackupWarnings(context.services().log());
    SessionEndResult result =
        session.get().withDeadline(context.revocationDeadline()).revokeOrRenew();
    state.recordSessionEnd(result);
    switch (result) {
      case SessionEndResult.Revoked _, SessionEndResult.NoNeedToRevoke _ -> {}
      case SessionEndResult.RevocationFailed failed ->
          warnings.warnTokenNotRevoked(failed.reason());
      case SessionEndResult.RenewalFailed notRenewed ->
          warnings.warnTokenNotRenewed(notRenewed.reason());
    }
    session = Optional.empty();
  }

  private Download startDownload() throws IOException, InterruptedException {
    ActiveNode found =
        stageTimer.time(BackupStage.ACTIVE_NODE, () -> context.findActiveNode(vault));
    VaultSession openSession =
        stageTimer.time(
            BackupStage.LOGIN,
            () -> session.isPresent() ? session.get().withNode(found) : logIn(found));
    session = Optional.of(openSession);
    ActiveNode node = stageTimer.time(BackupStage.RAFT_INDEX, () -> vault.recheckActiveNode(found));
    Instant takenAt = context.now();
    SnapshotDownload body =
        stageTimer.time(BackupStage.SNAPSHOT_REQUEST, () -> requestSnapshot(openSession));
    return new Download(body, node.withAddress(body.nodeAddress()), takenAt);
  }

  private VaultSession logIn(ActiveNode node) throws VaultException, InterruptedException {
    try {
      return context.services().logIn(vault, node, login);
    } catch (VaultException failure) {
      throw ChangedClusterAdvice.explainIfClusterChanged(failure, node, previousSnapshot)
          .orElse(failure);
    }
  }

  private SnapshotDownload requestSnapshot(VaultSession openSession)
      throws VaultException, InterruptedException {
    try {
      return openSession.startDownload();
    } catch (VaultException.PermissionDenied denied) {
      // A stored token needs no login, so this is the first request that can refuse it.
      throw openSession.token().kind() == VaultToken.Kind.STORED
          ? ChangedClusterAdvice.explainIfClusterChanged(
                  denied, openSession.node(), previousSnapshot)
              .orElse(denied)
          : denied;
    }
  }

  private SnapshotUpload startUpload(Download download, BackupStage stage)
      throws IOException, InterruptedException {
    stageTimer.prepare(stage);
    Optional<RetentionDays> retentionDays = context.s3Settings().retentionDays();
    Map<String, String> metadata =
        ObjectMetadata.forNewSnapshot(
            context.requestId(),
            download.node(),
            download.takenAt(),
            previousSnapshot,
            retentionDays,
            context.services().takenBy());
    return context
        .catalog()
        .startUpload(context.snapshotName(), metadata, context.services().buffers());
  }

  /** S3 rejects the commit unless the upload has the verified snapshot's size and CRC32C. */
  private CommittedSnapshot commit(SnapshotUpload upload, VerifiedSnapshot snapshot)
      throws IOException, InterruptedException {
    try {
      BucketObject object =
          stageTimer.time(
              BackupStage.COMMIT,
              () -> upload.commit(snapshot.sizeBytes(), snapshot.crc32c(), context.deadline()));
      state.recordOutcome(BackupState.StorageOutcome.COMMITTED);
      return new CommittedSnapshot(snapshot, object);
    } catch (UnclearCommitException | InterruptedException unclearOutcome) {
      state.recordOutcome(BackupState.StorageOutcome.COMMIT_UNKNOWN);
      throw unclearOutcome;
    }
  }

  /** Runs a stage. At the run's deadline, calls {@code abort} to unblock a read, and fails. */
  private <T> T timeWithDeadline(BackupStage stage, Callable<T> call, Runnable abort)
      throws IOException, InterruptedException {
    try {
      return stageTimer.time(stage, () -> DeadlineCall.run(call, context.deadline(), abort));
    } catch (DamagedArchiveException damaged) {
      throw damaged.withSealHint();
    }
  }

  private InputStream bodyWithProgress(Download download) {
    return withProgress(download.body(), Optional.empty());
  }

  /** Reports the reads as progress of the current stage, so call this within that stage. */
  private InputStream withProgress(InputStream stream, Optional<Long> sizeBytes) {
    String stage = stageTimer.stageToReport().label();
    ProgressListener listener = context.services().progressListener();
    return new ProgressInputStream(stream, bytes -> listener.onProgress(stage, bytes, sizeBytes));
  }

  /** A download that began at {@code takenAt}. {@code node} serves it, after any redirects. */
  private record Download(SnapshotDownload body, ActiveNode node, Instant takenAt)
      implements AutoCloseable {
    @Override
    public void close() {
      body.close();
    }
  }

  /** A verified snapshot in a temporary file. The closed download supplies its metadata. */
  private record StagedSnapshot(TempFile file, VerifiedSnapshot verified, Download download) {}
}
