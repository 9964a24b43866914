package vaultsnapshot.core.backup;

import vaultsnapshot.core.text.RecordJson;

/** The stages of a backup. Receipts and logs have their labels, so don't rename them. */
enum BackupStage {
  START,
  LOOKUP,
  PREVIOUS_SNAPSHOT,
  CREDENTIALS,
  ACTIVE_NODE,
  LOGIN,
  RAFT_INDEX,
  SNAPSHOT_REQUEST,
  TRANSFER,
  DOWNLOAD,
  VERIFY,
  REVOKE,
  UPLOAD,
  COMMIT,
  RECEIPT,
  READ_BACK,
  RETENTION;

  String label() {
    return RecordJson.label(this);
  }
}
