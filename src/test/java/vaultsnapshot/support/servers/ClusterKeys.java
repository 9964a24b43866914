package vaultsnapshot.support.servers;

import java.util.List;

/**
 * The root token and unseal keys of a new cluster.
 *
 * @param unsealKeys all keys, in base64
 * @param threshold the number of keys that unseal a node
 */
public record ClusterKeys(String rootToken, List<String> unsealKeys, int threshold) {
  @Override
  public String toString() {
    return "ClusterKeys[" + threshold + " of " + unsealKeys.size() + ", redacted]";
  }
}
