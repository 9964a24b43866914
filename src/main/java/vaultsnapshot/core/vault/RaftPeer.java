package vaultsnapshot.core.vault;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/**
 * A member of a Raft cluster.
 *
 * @param nodeId the {@code server_id} for remove-peer
 * @param address the host and port for traffic between nodes
 */
public record RaftPeer(String nodeId, String address, boolean leader, boolean voter) {
  /** Reads the response of {@code sys/storage/raft/configuration}; empty if it has no servers. */
  static Optional<List<RaftPeer>> readAll(JsonObject response) {
    return Json.object(response, "data")
        .flatMap(data -> Json.object(data, "config"))
        .filter(config -> config.get("servers") instanceof JsonArray)
        .map(config -> Json.objects(config, "servers").stream().map(RaftPeer::read).toList());
  }

  private static RaftPeer read(JsonObject server) {
    return new RaftPeer(
        Json.line(server, "node_id").orElse(""),
        Json.line(server, "address").orElse(""),
        Json.flag(server, "leader").orElse(false),
        Json.flag(server, "voter").orElse(false));
  }
}
