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
  private final StageTimer stages;
  private final VaultClient vault;
  private final Login login;
  private final Optional<BucketObject> previous;

  /**
   * The Vault session that all attempts share, because an AppRole secret ID may be valid for one
   * login only. Empty before the login and after the session has ended.
   */
  private Optional<VaultSession> session = Optional.empty();

  /**
   * Creates a transfer, to be run once.
   *
   * @param previous the newest snapshot in the bucket
   */
  Transfer(
      RunContext run,
      RunState state,
      VaultClient vault,
      Login login,
      Optional<BucketObject> previous) {
    this.run = run;
    this.state = state;
    this.stages = state.stages();
    this.vault = vault;
    this.login = login;
    this.previous = previous;
  }

  /** Tries until the snapshot is stored. Revokes the token even if all attempts fail. */
  CommittedSnapshot run() throws IOException, InterruptedException {
    try {
      return switch (run.dependencies().settings().staging()) {
        case STREAM -> state.runWithRetries(this::stream);
        case TMP -> transferThroughFile();
      };
    } finally {
      endSession();
    }
  }

  /** Verifies and uploads the snapshot while it is being downloaded. */
  private CommittedSnapshot stream() throws IOException, InterruptedException {
    try (Download download = startDownload();
        SnapshotUpload upload = startUpload(download)) {
      VerifiedSnapshot snapshot =
          runStage(
              BackupStage.TRANSFER,
              () -> verifyAndUpload(download, upload),
              download.body()::abort);
      download.node().requireFresh(snapshot.meta().index());
      return commit(upload, snapshot);
    }
  }

  private VerifiedSnapshot verifyAndUpload(Download download, SnapshotUpload upload)
      throws IOException, InterruptedException {
    VerifiedSnapshot verified =
        ArchiveVerifier.verify(new CopyingInputStream(bodyWithProgress(download), upload));
    upload.sendRemainingParts();
    return verified;
  }

  /** Downloads the snapshot to a file first. If the upload fails, only the upload is repeated. */
  private CommittedSnapshot transferThroughFile() throws IOException, InterruptedException {
    try (StagedFile file = StagedFile.createIn(run.dependencies().temporaryDirectory())) {
      StagedSnapshot staged = state.runWithRetries(() -> downloadTo(file));
      stages.runStage(BackupStage.REVOKE, this::endSession);
      return state.runWithRetries(() -> uploadFile(staged));
    }
  }

  private StagedSnapshot downloadTo(StagedFile file) throws IOException, InterruptedException {
    file.clear();
    Download download = startDownload();
    try (download) {
      runStage(
          BackupStage.DOWNLOAD,
          () -> bodyWithProgress(download).transferTo(file),
          download.body()::abort);
    }
    // Verify only after the download. Doing both at once would slow the download, and keep Vault
    // busy for longer.
    VerifiedSnapshot snapshot =
        runStage(BackupStage.VERIFY, () -> ArchiveVerifier.verify(file.open()), () -> {});
    download.node().requireFresh(snapshot.meta().index());
    return new StagedSnapshot(file, snapshot, download);
  }

  private CommittedSnapshot uploadFile(StagedSnapshot staged)
      throws IOException, InterruptedException {
    try (SnapshotUpload upload = startUpload(staged.download())) {
      runStage(BackupStage.UPLOAD, () -> upload(staged, upload), () -> {});
      return commit(upload, staged.content());
    }
  }

  /** Returns the number of bytes uploaded. */
  private long upload(StagedSnapshot staged, SnapshotUpload upload)
      throws IOException, InterruptedException {
    Optional<Long> sizeBytes = Optional.of(staged.content().sizeBytes());
    long uploadedBytes = withProgress(staged.file().open(), sizeBytes).transferTo(upload);
    upload.sendRemainingParts();
    return uploadedBytes;
  }

  /**
   * Revokes a token that the run logged in for, or renews a token that it was given. Logs a warning
   * if that fails.
   */
  private void endSession() throws InterruptedException {
    if (session.isEmpty()) {
      return;
    }
    BackupWarnings warnings = new BackupWarnings(run.dependencies().log());
    SessionEndResult revocation = session.get().withDeadline(run.revocationDeadline()).end();
    state.recordRevocation(revocation);
    switch (revocation) {
      case SessionEndResult.Revoked _, SessionEndResult.NotNeeded _ -> {}
      case SessionEndResult.Failed failed -> warnings.tokenNotRevoked(failed.reason());
      case SessionEndResult.NotRenewed notRenewed -> warnings.tokenNotRenewed(notRenewed.reason());
    }
    session = Optional.empty();
  }

  private Download startDownload() throws IOException, InterruptedException {
    ActiveNode found = stages.callStage(BackupStage.ACTIVE_NODE, () -> run.findActiveNode(vault));
    VaultSession open =
        stages.callStage(
            BackupStage.LOGIN,
            () -> session.isPresent() ? session.get().withActiveNode(found) : logIn(found));
    session = Optional.of(open);
    ActiveNode node =
        stages.callStage(BackupStage.RAFT_INDEX, () -> vault.requireStillActive(found));
    Instant takenAt = run.now();
    SnapshotDownload body =
        stages.callStage(BackupStage.SNAPSHOT_REQUEST, () -> requestSnapshot(open));
    return new Download(body, node.withAddress(body.nodeAddress()), takenAt);
  }

  private VaultSession logIn(ActiveNode node) throws VaultException, InterruptedException {
    try {
      return run.dependencies().logIn(vault, node, login);
    } catch (VaultException failure) {
      throw ChangedClusterAdvice.explain(failure, node, previous).orElse(failure);
    }
  }

  private SnapshotDownload requestSnapshot(VaultSession open)
      throws VaultException, InterruptedException {
    try {
      return open.download();
    } catch (VaultException.PermissionDenied denied) {
      // A stored token needs no login, so this is the first request that can refuse it.
      throw open.token().kind() == VaultToken.Kind.STORED
          ? ChangedClusterAdvice.explain(denied, open.node(), previous).orElse(denied)
          : denied;
    }
  }

  private SnapshotUpload startUpload(Download download) throws IOException, InterruptedException {
    Optional<RetentionDays> days = run.storage().retentionDays();
    Map<String, String> metadata =
        ObjectMetadata.of(
            run.requestId(), download.node(), download.takenAt(), previous, days, takenBy());
    return run.catalog().startUpload(run.name(), metadata, run.dependencies().buffers());
  }

  private TakenBy takenBy() {
    if (run.dependencies().isInCli()) {
      return TakenBy.CLI;
    }
    return run.dependencies().settings().samLocal() ? TakenBy.LOCAL : TakenBy.FUNCTION;
  }

  /**
   * Completes the multipart upload. S3 rejects the request unless the uploaded bytes have the size
   * and CRC32C of the verified snapshot.
   */
  private CommittedSnapshot commit(SnapshotUpload upload, VerifiedSnapshot snapshot)
      throws IOException, InterruptedException {
    try {
      BucketObject stored =
          stages.callStage(
              BackupStage.COMMIT,
              () -> upload.commit(snapshot.sizeBytes(), snapshot.crc32c(), run.deadline()));
      state.record(RunState.Stored.COMMITTED);
      return new CommittedSnapshot(snapshot, stored);
    } catch (UnclearCommitException | InterruptedException unanswered) {
      state.record(RunState.Stored.UNCLEAR);
      throw unanswered;
    }
  }

  /**
   * Runs a stage, and fails if it isn't done by the run's deadline.
   *
   * @param abort an action that unblocks a pending read when the deadline passes
   */
  private <T> T runStage(BackupStage stage, Callable<T> call, Runnable abort)
      throws IOException, InterruptedException {
    try {
      return stages.callStage(stage, () -> BoundedCall.run(call, run.deadline(), abort));
    } catch (DamagedArchiveException damaged) {
      throw damaged.withDownloadHint();
    }
  }

  private InputStream bodyWithProgress(Download download) {
    return withProgress(download.body(), Optional.empty());
  }

  /**
   * Wraps a stream so that reading it reports progress. The progress is attributed to the stage
   * that is running now, so call this method within that stage.
   */
  private InputStream withProgress(InputStream stream, Optional<Long> sizeBytes) {
    String stage = stages.stage().label();
    ProgressListener listener = run.dependencies().progress();
    return new ProgressInputStream(stream, bytes -> listener.onProgress(stage, bytes, sizeBytes));
  }

  /**
   * A download in progress.
   *
   * @param node the node that serves the snapshot, after redirects
   * @param takenAt when the download began
   */
  private record Download(SnapshotDownload body, ActiveNode node, Instant takenAt)
      implements AutoCloseable {
    @Override
    public void close() {
      body.close();
    }
  }

  /** A verified snapshot in a temporary file. */
  private record StagedSnapshot(StagedFile file, VerifiedSnapshot content, Download download) {}
}
