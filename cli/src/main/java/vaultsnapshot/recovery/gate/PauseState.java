package vaultsnapshot.recovery.gate;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.vault.LogicalApi;

/**
 * Whether the clients of a cluster are still paused when a command ends.
 *
 * @param quotasNotReverted the API paths of the quotas, or of their configuration, that couldn't be
 *     reverted
 * @param quotasLeftUnlimited the API paths of the quotas that were set to a very high rate, because
 *     their original rates are unknown
 */
public record PauseState(
    ClientStatus status, List<String> quotasNotReverted, List<String> quotasLeftUnlimited) {
  public static final PauseState NOT_PAUSED =
      new PauseState(ClientStatus.NOT_PAUSED, List.of(), List.of());
  public static final PauseState UNKNOWN =
      new PauseState(ClientStatus.MAY_BE_PAUSED, List.of(), List.of());
  public static final PauseState REPLACED =
      new PauseState(ClientStatus.PAUSED_BY_OTHER_RUN, List.of(), List.of());

  public enum ClientStatus {
    NOT_PAUSED,
    PAUSE_ENDED,
    MAY_BE_PAUSED,
    PAUSED_BY_OTHER_RUN
  }

  /**
   * Ends the pause that a restore brings back if its snapshot was taken during one. The command
   * that began that pause is no longer running, so nothing else would end it.
   */
  public static PauseState endLeftoverPause(LogicalApi api) throws InterruptedException {
    try {
      Optional<Optional<ClientPause>> lookupResult =
          IoSupplier.emptyOnPermanentFailure(() -> ClientPause.readCurrent(api));
      if (lookupResult.isEmpty()) {
        // The token can't read the quotas, so test for a pause with another request. Vault applies
        // quotas before it checks the token, so a rejection reveals one. It takes two
        // requests, because a pause without a gate lets the first one pass.
        for (int i = 0; i < 2; i++) {
          IoSupplier.emptyOnPermanentFailure(() -> api.read("sys/mounts"));
        }
      }
      Optional<ClientPause> pause = lookupResult.orElse(Optional.empty());
      return pause.isEmpty() ? NOT_PAUSED : pause.get().end(api);
    } catch (IOException rateLimitOrOutage) {
      return UNKNOWN;
    }
  }

  public boolean mayBePaused() {
    return status == ClientStatus.MAY_BE_PAUSED || status == ClientStatus.PAUSED_BY_OTHER_RUN;
  }
}
