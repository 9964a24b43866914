package vaultsnapshot.fuzz;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.archive.ArchiveFuzz;
import vaultsnapshot.core.catalog.ReceiptFuzz;
import vaultsnapshot.core.secret.SecretFuzz;
import vaultsnapshot.support.fuzz.FuzzTarget;

/** Lists all targets by name. {@code src/test/resources/fuzz} has a file for each. */
public final class FuzzTargets {
  private static final Map<String, FuzzTarget> ALL = new TreeMap<>(ArchiveFuzz.targets());

  static {
    ALL.put("receipt", ReceiptFuzz.target());
    ALL.put("secret", SecretFuzz.target());
  }

  private FuzzTargets() {}

  /** Returns all targets, sorted by name. */
  public static Map<String, FuzzTarget> all() {
    return Collections.unmodifiableMap(ALL);
  }

  /** Returns the target with this name. */
  public static FuzzTarget named(String name) {
    return Optional.ofNullable(ALL.get(name))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "There is no fuzz target '%s'. Use one of: %s"
                    .formatted(name, String.join(", ", ALL.keySet()))));
  }
}
