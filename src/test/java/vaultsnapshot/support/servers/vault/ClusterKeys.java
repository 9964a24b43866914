package vaultsnapshot.support.servers.vault;

import java.util.List;

/**
 * The root token and unseal keys of a new cluster.
 *
 * @param unsealKeys all keys, in base64
 * @param threshold the number of keys that unseal a node
 * @param recoveryKeys with auto-unseal, all recovery keys in base64. Two are enough
 */
public record ClusterKeys(
    String rootToken, List<String> unsealKeys, int threshold, List<String> recoveryKeys) {
  public ClusterKeys(String rootToken, List<String> unsealKeys, int threshold) {
    this(rootToken, unsealKeys, threshold, List.of());
  }

  /** Returns the first {@code threshold} unseal keys. */
  public List<String> quorum() {
    return unsealKeys.subList(0, threshold);
  }

  @Override
  public String toString() {
    return "ClusterKeys[" + threshold + " of " + unsealKeys.size() + ", redacted]";
  }
}
