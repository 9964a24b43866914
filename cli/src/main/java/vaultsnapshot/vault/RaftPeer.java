package vaultsnapshot.vault;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/**
 * A member of a Raft cluster.
 *
 * @param nodeId the node's Raft ID, which remove-peer takes as {@code server_id}
 * @param address the node's cluster address: the host and port for traffic between nodes
 */
public record RaftPeer(String nodeId, String address, boolean leader, boolean voter) {
  /** Parses {@code sys/storage/raft/configuration}. Returns empty if it has no server list. */
  static Optional<List<RaftPeer>> parseAll(JsonObject response) {
    return Json.object(response, "data")
        .flatMap(data -> Json.object(data, "config"))
        .filter(config -> config.get("servers") instanceof JsonArray)
        .map(config -> Json.objects(config, "servers").stream().map(RaftPeer::parse).toList());
  }

  private static RaftPeer parse(JsonObject server) {
    return new RaftPeer(
        Json.escapedText(server, "node_id").orElse(""),
        Json.escapedText(server, "address").orElse(""),
        Json.bool(server, "leader").orElse(false),
        Json.bool(server, "voter").orElse(false));
  }
}
