package vaultsnapshot.recovery.pause;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;

/**
 * Verifies the items that a pause has recovered, by reading them through Vault's API. A restore
 * accepts any record, even under a storage key that this server version no longer reads, and
 * comparing snapshots wouldn't reveal that.
 */
public final class ItemReadBack {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
  private static final String STORAGE_LAYOUT_ADVICE =
      "This Vault version may have a different storage layout (docs/reference/versions.md). Recover the item manually: read it from the snapshot with 'vault-snapshot open', then write it with 'vault write'";

  private final List<ItemToVerify> items;

  /** Hashes of what the API returned before the pause for items without records, by API path. */
  private final Map<String, String> hashesBeforePause = new ConcurrentHashMap<>();

  /**
   * The outcome of reading the items back.
   *
   * @param problems a message with a remedy for each item whose recovered record the server doesn't
   *     use or can't read
   * @param unverifiedPaths the API paths that couldn't be read, for example for lack of a
   *     permission
   */
  record Result(Map<ItemToVerify, String> problems, List<String> unverifiedPaths) {}

  private ItemReadBack(List<ItemToVerify> items) {
    this.items = items;
  }

  /**
   * Records what the API returns for the items whose storage records are missing. Call this method
   * before the pause. If the API returns such an item, the server stores it under another storage
   * key, so the same response after the pause means that the recovery had no effect.
   */
  public static ItemReadBack readBaseline(VaultSession session, List<ItemToVerify> items)
      throws IOException, InterruptedException {
    ItemReadBack readBack = new ItemReadBack(items);
    readAll(
        session,
        items.stream().filter(ItemToVerify::wasMissing).toList(),
        (item, response) ->
            hashOfData(response)
                .ifPresent(hash -> readBack.hashesBeforePause.put(item.apiPath(), hash)));
    return readBack;
  }

  Result verifyAfterPause(VaultSession session) throws IOException, InterruptedException {
    Map<ItemToVerify, String> problems = new ConcurrentHashMap<>();
    Set<String> unverifiedPaths = new ConcurrentSkipListSet<>();
    items.forEach(item -> unverifiedPaths.add(item.apiPath()));
    readAll(
        session,
        items,
        (item, response) -> {
          Optional<String> problem = findProblemMessage(item.apiPath(), response);
          problem.ifPresent(text -> problems.put(item, text));
          // A write-only endpoint (405) has nothing to read back, so it counts as verified.
          if (problem.isPresent() || Set.of(200, 204, 405).contains(response.status())) {
            unverifiedPaths.remove(item.apiPath());
          }
        });
    return new Result(problems, List.copyOf(unverifiedPaths));
  }

  private Optional<String> findProblemMessage(String path, VaultResponse response) {
    if (response.isNotFound()) {
      return Optional.of(
          "%s was written to Vault's storage, but reading it through the API returns 404. Unless a client just deleted it, the recovery failed. %s."
              .formatted(path, STORAGE_LAYOUT_ADVICE));
    }
    if (response.status() == 400 || (response.status() == 500 && !response.isRefusedByPause())) {
      return Optional.of(
          "%s was written to Vault's storage, but the server can't read it: %s"
              .formatted(path, response.toException(/* advice= */ "").getMessage()));
    }
    return hashOfData(response)
        .filter(hash -> hash.equals(hashesBeforePause.get(path)))
        .map(_ ->
            "%s was written to Vault's storage, but the API still returns the same item as before the write. %s."
                .formatted(path, STORAGE_LAYOUT_ADVICE));
  }

  /** Only a hash is kept, because a response can contain secrets. */
  private static Optional<String> hashOfData(VaultResponse response) {
    if (response.status() != 200) {
      return Optional.empty();
    }
    return response
        .json()
        .flatMap(json -> Json.object(json, "data"))
        .map(data -> Sha256.hex(data.toString().getBytes(UTF_8)));
  }

  /** Reads in parallel. Stops once a request gets no response, as the rest could wait as long. */
  private static void readAll(
      VaultSession session,
      List<ItemToVerify> items,
      BiConsumer<ItemToVerify, VaultResponse> onResponse)
      throws IOException, InterruptedException {
    LogicalApi api =
        LogicalApi.of(session.withRateLimitWait(RateLimitWait.upTo(RESPONSE_TIMEOUT)), "")
            .withTimeout(RESPONSE_TIMEOUT);
    try {
      ParallelCalls.run(calls -> {
        for (ItemToVerify item : items) {
          calls.add(() -> onResponse.accept(item, api.readResponse(item.apiPath())));
        }
      });
    } catch (VaultException noResponse) {
      // Stop here. The result lists the remaining items as unverified.
    }
  }
}
