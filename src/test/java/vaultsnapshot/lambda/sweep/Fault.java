package vaultsnapshot.lambda.sweep;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import mockwebserver3.RecordedRequest;
import okhttp3.HttpUrl;
import vaultsnapshot.support.fakes.FaultProxy;

/**
 * A bad response to one request of a run, or to all requests of one kind.
 *
 * @param request a text from {@link #describe}. For a whole run, it has {@code *} instead of a name
 * @param skipped how many equal requests succeed first
 */
record Fault(BadResponse response, String request, int skipped) {
  static final String SECRETS_MANAGER = "GetSecretValue";

  /** Returns every fault that a run with these requests can meet. */
  static List<Fault> allFor(List<RecordedRequest> recorded) {
    List<String> requests = recorded.stream().map(Fault::describe).toList();
    List<Fault> faults = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      String request = requests.get(i);
      int earlier = Collections.frequency(requests.subList(0, i), request);
      for (BadResponse response : BadResponse.values()) {
        if (response != BadResponse.EMPTY_200_AFTER_WRITE || request.matches("(PUT|POST) .*")) {
          faults.add(new Fault(response, request, earlier));
          faults.add(new Fault(response, kindOf(request), 0));
        }
      }
    }
    return faults.stream().distinct().toList();
  }

  /** Returns a text such as {@code GET prod/20260302T020000Z.snap [tagging]}. */
  static String describe(RecordedRequest request) {
    if (request.getHeaders().get("X-Amz-Target") != null) {
      return SECRETS_MANAGER + " prod/secret";
    }
    HttpUrl url = request.getUrl();
    TreeSet<String> parameters = new TreeSet<>(url.queryParameterNames());
    parameters.removeAll(List.of("prefix", "max-keys", "continuation-token", "encoding-type"));
    String key = String.join("/", url.pathSegments().subList(1, url.pathSize()));
    return "%s %s %s".formatted(request.getMethod(), key.isEmpty() ? "bucket" : key, parameters);
  }

  /** Keeps what the object is: a snapshot, a receipt, an audit's record or a spare key. */
  private static String kindOf(String request) {
    return request.replaceFirst("\\d{8}T[^.]*|bucket|secret$", "*");
  }

  boolean lastsTheWholeRun() {
    return request.contains("*");
  }

  /** Returns how often the proxy has applied the fault. */
  AtomicInteger install(FaultProxy proxy) {
    AtomicInteger seen = new AtomicInteger();
    AtomicInteger applied = new AtomicInteger();
    proxy.fault(
        Integer.MAX_VALUE,
        sent -> {
          if (lastsTheWholeRun()) {
            return kindOf(describe(sent)).equals(request);
          }
          int attempt = describe(sent).equals(request) ? seen.getAndIncrement() - skipped : -1;
          return attempt >= 0 && attempt < response.attempts();
        },
        sent -> {
          applied.incrementAndGet();
          return response.answer(proxy, sent);
        });
    return applied;
  }

  @Override
  public String toString() {
    return "%s for %s%s".formatted(response, request, skipped == 0 ? "" : " #" + (skipped + 1));
  }
}
