package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.products.PolicyText;

/** Finds the ACL policies that have a {@code deny} rule. Losing one can open access. */
public final class Denials {
  static final Denials NONE = new Denials(Set.of());

  private final Set<String> paths;

  private Denials(Set<String> paths) {
    this.paths = paths;
  }

  /** Judges the policies as they will be after these writes, so that a repeated merge agrees. */
  static Denials after(Merge writes, ClusterState now) {
    Map<String, StoredItem> items = new HashMap<>(now.items());
    for (Revert write : writes.wanted()) {
      if (write instanceof Revert.Item item) {
        item.wanted().ifPresent(wanted -> items.put(wanted.id(), wanted));
      }
    }
    return new Denials(
        items.values().stream()
            .filter(item -> areIn(Json.text(item.fields(), "Raw").orElse("")))
            .map(StoredItem::path)
            .collect(Collectors.toSet()));
  }

  /** Returns whether a policy's text has a denial outside its comments. */
  public static boolean areIn(String policy) {
    return PolicyText.of(Json.of("Raw", policy)).rules().contains("\"deny\"");
  }

  boolean include(String namespacePrefix, String policy) {
    return paths.contains(namespacePrefix + "sys/policies/acl/" + policy.toLowerCase(Locale.ROOT));
  }
}
