package vaultsnapshot.core.vault.discovery;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/**
 * The response of {@code sys/leader}.
 *
 * @param leaderAddress the leader's api_addr; empty without a leader, or if the listener hides it
 * @param appliedIndex the index of the last Raft entry that the node has applied. Applied entries
 *     are replicated to a majority, so every up-to-date snapshot contains them. {@code
 *     raft_committed_index} gives no such guarantee, because in Vault it is the last entry that a
 *     node has received
 * @param activeSince when the responding node became active; empty for a standby
 */
public record LeaderStatus(
    boolean isLeader,
    Optional<String> leaderAddress,
    long appliedIndex,
    Optional<Instant> activeSince) {

  /** Returns empty if there is no applied Raft index, as when the node doesn't use Raft. */
  static Optional<LeaderStatus> parse(JsonObject json) {
    // A missing is_self means false, because a standby of OpenBao 2.6.1 omits the field.
    boolean isLeader = Json.bool(json, "is_self").orElse(false);
    Optional<Long> appliedIndex = Json.wholeNumber(json, "raft_applied_index");
    if (appliedIndex.isEmpty()) {
      return Optional.empty();
    }
    Optional<String> leaderAddress =
        Json.escapedText(json, "leader_address").filter(address -> !address.isBlank());
    Optional<Instant> activeSince =
        Json.text(json, "active_time").filter(_ -> isLeader).flatMap(LeaderStatus::parseTime);
    return Optional.of(new LeaderStatus(isLeader, leaderAddress, appliedIndex.get(), activeSince));
  }

  private static Optional<Instant> parseTime(String text) {
    try {
      return Optional.of(Instant.parse(text));
    } catch (DateTimeParseException notATime) {
      return Optional.empty();
    }
  }
}
