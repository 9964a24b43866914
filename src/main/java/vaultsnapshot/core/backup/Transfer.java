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
import vaultsnapshot.core.catalog.ObjectMetadata.TakenBy;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.s3.SnapshotUpload;
import vaultsnapshot.core.s3.UnclearCommitException;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.stream.CopyingInputStream;
import vaultsnapshot.core.stream.ProgressInputStream;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.tasks.BoundedCall;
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
  private final RunContext run;
  private final RunState state;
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
      RunContext run,
      RunState state,
      VaultClient vault,
      Login login,
      Optional<BucketObject> previousSnapshot) {
    this.run = run;
    this.state = state;
    this.stageTimer = state.stageTimer();
    this.vault = vault;
    this.login = login;
    this.previousSnapshot = previousSnapshot;
  }

  /** Tries until the snapshot is stored. Revokes the token even if all attempts fail. */
  CommittedSnapshot run() throws IOException, InterruptedException {
    try {
      return switch (run.dependencies().settings().staging()) {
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
        SnapshotUpload upload = startUpload(download)) {
      VerifiedSnapshot snapshot =
          callStageWithDeadline(
              BackupStage.TRANSFER,
              () -> verifyAndUpload(download, upload),
              download.body()::abort);
      download.node().requireFresh(snapshot.meta().index());
      return commit(upload, snapshot);
    }
  }

  private VerifiedSnapshot verifyAndUpload(Download download, SnapshotUpload upload)
      throws IOException, InterruptedException {
    VerifiedSnapshot verifiedSnapshot =
        ArchiveVerifier.verify(new CopyingInputStream(bodyWithProgress(download), upload));
    upload.sendRemainingParts();
    return verifiedSnapshot;
  }

  /** Downloads the snapshot to a file first. If the upload fails, only the upload is repeated. */
  private CommittedSnapshot transferThroughFile() throws IOException, InterruptedException {
    try (StagedFile file = StagedFile.createIn(run.dependencies().temporaryDirectory())) {
      StagedSnapshot stagedSnapshot = state.runWithRetries(() -> downloadTo(file));
      stageTimer.runStage(BackupStage.REVOKE, this::endSession);
      return state.runWithRetries(() -> uploadFile(stagedSnapshot));
    }
  }

  private StagedSnapshot downloadTo(StagedFile file) throws IOException, InterruptedException {
    file.clear();
    Download download = startDownload();
    try (download) {
      callStageWithDeadline(
          BackupStage.DOWNLOAD,
          () -> bodyWithProgress(download).transferTo(file),
          download.body()::abort);
    }
    // Verify only after the download. Doing both at once would slow the download, and keep Vault
    // busy for longer.
    VerifiedSnapshot snapshot =
        callStageWithDeadline(
            BackupStage.VERIFY, () -> ArchiveVerifier.verify(file.open()), () -> {});
    download.node().requireFresh(snapshot.meta().index());
    return new StagedSnapshot(file, snapshot, download);
  }

  private CommittedSnapshot uploadFile(StagedSnapshot stagedSnapshot)
      throws IOException, InterruptedException {
    try (SnapshotUpload upload = startUpload(stagedSnapshot.download())) {
      callStageWithDeadline(
          BackupStage.UPLOAD, () -> sendFileParts(stagedSnapshot, upload), () -> {});
      return commit(upload, stagedSnapshot.content());
    }
  }

  /** Returns the number of bytes uploaded. */
  private long sendFileParts(StagedSnapshot stagedSnapshot, SnapshotUpload upload)
      throws IOException, InterruptedException {
    Optional<Long> sizeBytes = Optional.of(stagedSnapshot.content().sizeBytes());
    long uploadedBytes = withProgress(stagedSnapshot.file().open(), sizeBytes).transferTo(upload);
    upload.sendRemainingParts();
    return uploadedBytes;
  }

  /** Revokes a token that the run logged in for, or renews one that it was given. */
  private void endSession() throws InterruptedException {
    if (session.isEmpty()) {
      return;
    }
    BackupWarnings warnings = new BackupWarnings(run.dependencies().log());
    SessionEndResult sessionEndResult = session.get().withDeadline(run.revocationDeadline()).end();
    state.recordSessionEnd(sessionEndResult);
    switch (sessionEndResult) {
      case SessionEndResult.Revoked _, SessionEndResult.NotNeeded _ -> {}
      case SessionEndResult.Failed failed -> warnings.warnTokenNotRevoked(failed.reason());
      case SessionEndResult.NotRenewed notRenewed ->
          warnings.warnTokenNotRenewed(notRenewed.reason());
    }
    session = Optional.empty();
  }

  private Download startDownload() throws IOException, InterruptedException {
    ActiveNode foundNode =
        stageTimer.callStage(BackupStage.ACTIVE_NODE, () -> run.findActiveNode(vault));
    VaultSession openSession =
        stageTimer.callStage(
            BackupStage.LOGIN,
            () -> session.isPresent() ? session.get().withNode(foundNode) : logIn(foundNode));
    session = Optional.of(openSession);
    ActiveNode node =
        stageTimer.callStage(BackupStage.RAFT_INDEX, () -> vault.requireStillActive(foundNode));
    Instant takenAt = run.now();
    SnapshotDownload body =
        stageTimer.callStage(BackupStage.SNAPSHOT_REQUEST, () -> requestSnapshot(openSession));
    return new Download(body, node.withAddress(body.nodeAddress()), takenAt);
  }

  private VaultSession logIn(ActiveNode node) throws VaultException, InterruptedException {
    try {
      return run.dependencies().logIn(vault, node, login);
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
      throw openSession.token().kind() == VaultToken.Kind.FROM_SECRET
          ? ChangedClusterAdvice.explainIfClusterChanged(
                  denied, openSession.node(), previousSnapshot)
              .orElse(denied)
          : denied;
    }
  }

  private SnapshotUpload startUpload(Download download) throws IOException, InterruptedException {
    Optional<RetentionDays> retentionDays = run.storage().retentionDays();
    Map<String, String> metadata =
        ObjectMetadata.forNewSnapshot(
            run.requestId(),
            download.node(),
            download.takenAt(),
            previousSnapshot,
            retentionDays,
            takenBy());
    return run.catalog().startUpload(run.snapshotName(), metadata, run.dependencies().buffers());
  }

  private TakenBy takenBy() {
    if (run.dependencies().isInCli()) {
      return TakenBy.CLI;
    }
    return run.dependencies().settings().isSamLocal() ? TakenBy.LOCAL : TakenBy.FUNCTION;
  }

  /** S3 rejects the commit unless the upload has the verified snapshot's size and CRC32C. */
  private CommittedSnapshot commit(SnapshotUpload upload, VerifiedSnapshot snapshot)
      throws IOException, InterruptedException {
    try {
      BucketObject bucketObject =
          stageTimer.callStage(
              BackupStage.COMMIT,
              () -> upload.commit(snapshot.sizeBytes(), snapshot.crc32c(), run.deadline()));
      state.recordOutcome(RunState.StorageOutcome.COMMITTED);
      return new CommittedSnapshot(snapshot, bucketObject);
    } catch (UnclearCommitException | InterruptedException unclearOutcome) {
      state.recordOutcome(RunState.StorageOutcome.UNCLEAR);
      throw unclearOutcome;
    }
  }

  /** Runs a stage. At the run's deadline, calls {@code abort} to unblock a read, and fails. */
  private <T> T callStageWithDeadline(BackupStage stage, Callable<T> call, Runnable abort)
      throws IOException, InterruptedException {
    try {
      return stageTimer.callStage(stage, () -> BoundedCall.run(call, run.deadline(), abort));
    } catch (DamagedArchiveException damaged) {
      throw damaged.withDownloadHint();
    }
  }

  private InputStream bodyWithProgress(Download download) {
    return withProgress(download.body(), Optional.empty());
  }

  /** Reports the reads as progress of the current stage, so call this within that stage. */
  private InputStream withProgress(InputStream stream, Optional<Long> sizeBytes) {
    String stage = stageTimer.currentStage().label();
    ProgressListener listener = run.dependencies().progressListener();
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
  private record StagedSnapshot(StagedFile file, VerifiedSnapshot content, Download download) {}
}
