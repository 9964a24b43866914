package vaultsnapshot.vault;

import java.io.IOException;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.vault.http.OpenResponse;
import vaultsnapshot.core.vault.http.RequestSender;
import vaultsnapshot.core.vault.http.RequestThrottle;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.http.VaultRequest;

/**
 * Limits how many {@link VaultOperation.Trait#DATA} requests of a run are in flight at once. Other
 * requests never wait.
 */
public final class ConcurrencyLimit implements RequestThrottle {
  /**
   * More concurrent requests could exceed a Vault rate limit quota and trigger its block_interval,
   * or exceed a gateway's connection limit.
   */
  public static final int DEFAULT_PARALLELISM = 8;

  private final int parallelism;
  private final Semaphore permits;
  private final Set<String> serialPathPrefixes = ConcurrentHashMap.newKeySet();

  public ConcurrencyLimit(int parallelism) {
    this.parallelism = parallelism;
    this.permits = new Semaphore(parallelism, /* fair= */ true);
  }

  /** A sender without a limit gets one that only reports the default, and delays no request. */
  public static ConcurrencyLimit of(RequestSender sender) {
    return sender.throttle() instanceof ConcurrencyLimit limit
        ? limit
        : new ConcurrencyLimit(DEFAULT_PARALLELISM);
  }

  public int parallelism() {
    return parallelism;
  }

  /** From now on, sends the data requests under this path one at a time. */
  void stopOverlappingUnder(String pathPrefix) {
    serialPathPrefixes.add(pathPrefix);
  }

  @Override
  public OpenResponse sendInTurn(VaultRequest request, IoSupplier<OpenResponse> attempt)
      throws IOException, InterruptedException {
    if (!request.operation().traits().contains(VaultOperation.Trait.DATA)) {
      return attempt.get();
    }
    int permitCount = mustBeSentAlone(request) ? parallelism : 1;
    permits.acquire(permitCount);
    try {
      return attempt.get();
    } finally {
      permits.release(permitCount);
    }
  }

  private boolean mustBeSentAlone(VaultRequest request) {
    return serialPathPrefixes.stream()
        .anyMatch(prefix -> URI.create(request.path()).getPath().startsWith("/v1/" + prefix));
  }
}
