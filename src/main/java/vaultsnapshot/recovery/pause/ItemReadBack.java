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
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultResponse;

/**
 * Reads the items of a pause back through Vault's API. A restore accepts any record, even at a
 * storage path that the server's version no longer reads, and a snapshot doesn't show that.
 */
public final class ItemReadBack {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
  private static final String OTHER_PLACE =
      "This Vault version may have a different storage layout (docs/reference/versions.md). Recover the item manually: read it from the snapshot with 'vault-snapshot open', then write it with 'vault write'";

  private final List<ExpectedItem> items;

  /** The hashes of what the API showed for items whose records were missing, by their paths. */
  private final Map<String, String> earlierAnswers = new ConcurrentHashMap<>();

  /**
   * What the API has shown.
   *
   * @param problems what the server doesn't use, and what to do about it
   * @param unread the paths that couldn't be asked, for example without a permission
   */
  record Result(Map<ExpectedItem, String> problems, List<String> unread) {}

  private ItemReadBack(List<ExpectedItem> items) {
    this.items = items;
  }

  /**
   * Call this method before the pause. If the API shows an item without its record, the server
   * stores that item elsewhere, and will keep returning it.
   */
  public static ItemReadBack begin(VaultSession cluster, List<ExpectedItem> items)
      throws IOException, InterruptedException {
    ItemReadBack readBack = new ItemReadBack(items);
    askAll(
        cluster,
        items.stream().filter(ExpectedItem::wasMissing).toList(),
        (item, answer) ->
            hash(answer).ifPresent(hash -> readBack.earlierAnswers.put(item.apiPath(), hash)));
    return readBack;
  }

  /** Call this method after the restore. */
  Result finish(VaultSession cluster) throws IOException, InterruptedException {
    Map<ExpectedItem, String> problems = new ConcurrentHashMap<>();
    Set<String> unread = new ConcurrentSkipListSet<>();
    items.forEach(item -> unread.add(item.apiPath()));
    askAll(
        cluster,
        items,
        (item, answer) -> {
          Optional<String> problem = findProblem(item.apiPath(), answer);
          problem.ifPresent(text -> problems.put(item, text));
          // 405 means that the endpoint is write-only.
          if (problem.isPresent() || Set.of(200, 204, 405).contains(answer.status())) {
            unread.remove(item.apiPath());
          }
        });
    return new Result(problems, List.copyOf(unread));
  }

  private Optional<String> findProblem(String path, VaultResponse answer) {
    if (answer.isNotFound()) {
      return Optional.of(
          "%s was written to Vault's storage, but reading it through the API returns 404. Unless a client just deleted it, the recovery failed. %s."
              .formatted(path, OTHER_PLACE));
    }
    if (answer.status() == 400 || answer.status() == 500) {
      return Optional.of(
          "%s was written to Vault's storage, but the server can't read it: %s"
              .formatted(path, answer.failure("").getMessage()));
    }
    return hash(answer)
        .filter(hash -> hash.equals(earlierAnswers.get(path)))
        .map(_ ->
            "%s was written to Vault's storage, but the API still returns the same item as before the write. %s."
                .formatted(path, OTHER_PLACE));
  }

  /** Keeps only a hash, because a response can contain secrets. */
  private static Optional<String> hash(VaultResponse answer) {
    if (answer.status() != 200) {
      return Optional.empty();
    }
    return answer
        .json()
        .flatMap(json -> Json.object(json, "data"))
        .map(data -> Sha256.hex(data.toString().getBytes(UTF_8)));
  }

  /** Gives up after a request without an answer, because each further one could wait as long. */
  private static void askAll(
      VaultSession cluster,
      List<ExpectedItem> items,
      BiConsumer<ExpectedItem, VaultResponse> onAnswer)
      throws IOException, InterruptedException {
    DataApi api = cluster.with(RateLimitWait.upTo(ANSWER_LIMIT)).data("").within(ANSWER_LIMIT);
    try {
      ParallelCalls.run(calls -> {
        for (ExpectedItem item : items) {
          calls.add(() -> onAnswer.accept(item, api.answerTo(item.apiPath())));
        }
      });
    } catch (VaultException unanswered) {
      // The result names the rest as unread.
    }
  }
}
