package vaultsnapshot.support.iam;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One permission that a caller needs.
 *
 * @param action such as {@code s3:PutObject}
 * @param resource the ARN of the bucket, object, secret or key
 * @param keys the condition keys of the request, in lower case
 */
record AccessRequest(String action, String resource, Map<String, List<String>> keys) {
  /** Returns a request that is sent over TLS. */
  static AccessRequest of(String action, String resource) {
    return new AccessRequest(action, resource, Map.of("aws:securetransport", List.of("true")));
  }

  AccessRequest with(String key, String... values) {
    Map<String, List<String>> all = new HashMap<>(keys);
    all.put(key.toLowerCase(Locale.ROOT), List.of(values));
    return new AccessRequest(action, resource, all);
  }

  Optional<List<String>> values(String key) {
    return Optional.ofNullable(keys.get(key.toLowerCase(Locale.ROOT)));
  }
}
