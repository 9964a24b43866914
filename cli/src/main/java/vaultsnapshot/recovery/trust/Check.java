package vaultsnapshot.recovery.trust;

/** A question about whether a snapshot can be trusted. */
public enum Check {
  /** Is it unchanged since a cluster wrote it? A changed one can't be opened at all. */
  CHECKSUMS,
  /** Did earlier snapshots, its witnesses, have its seal key? */
  SEAL_KEY,
  /** Does its Raft index fit its time? */
  RAFT_INDEX,
  /** Does it share a node with an earlier snapshot? */
  NODES,
  /** Does it have the running cluster's ID? */
  CLUSTER_ID,
  /** Does a key tie it to the running cluster? */
  CLUSTER_KEYS,
  /** In a search, is it from the same cluster as the first snapshot? */
  SEARCH
}
