package vaultsnapshot.core.backup;

import vaultsnapshot.core.text.JsonMapper;

/** The stages of a backup. Receipts and logs have their labels, so don't rename them. */
enum BackupStage {
  /** No stage has begun yet. */
  START,
  /** Looks for a snapshot that an earlier attempt at this backup has stored. */
  LOOKUP,
  /** Finds the previous snapshot, to compare the new one with it. */
  PREVIOUS_SNAPSHOT,
  CREDENTIALS,
  ACTIVE_NODE,
  LOGIN,
  /** Reads the applied Raft index, which the snapshot must reach. */
  RAFT_INDEX,
  /** Requests the snapshot, and waits for the response headers. */
  SNAPSHOT_REQUEST,
  /** Downloads, verifies and uploads the snapshot at once, with {@code Staging: stream}. */
  TRANSFER,
  /** Downloads the snapshot into a file, with {@code Staging: tmp}. */
  DOWNLOAD,
  /** Verifies the downloaded file. */
  VERIFY,
  /** Ends the Vault session. */
  REVOKE,
  /** Uploads the verified file. */
  UPLOAD,
  /** Completes the multipart upload, which makes the snapshot visible. */
  COMMIT,
  /** Writes the receipt, or finds the one that an earlier attempt wrote. */
  RECEIPT,
  /** Reads and verifies a stored snapshot, to rebuild its receipt. */
  READ_BACK,
  /** Tags the snapshots that have expired, and those that must be kept longer. */
  RETENTION;

  String label() {
    return JsonMapper.kebabCase(this);
  }
}
