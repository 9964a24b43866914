package vaultsnapshot.cli.plan.saved;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Keeps tokens and keys that were passed as paths out of a plan's JSON. It changes only paths that
 * aren't in the snapshot. Their placeholders aren't either, so a saved plan has the same result.
 */
public final class PastedSecretRedactor {
  private final String namespacePrefix;
  private final Set<String> secretPaths;

  public PastedSecretRedactor(PlanReport report) {
    namespacePrefix = FullPath.namespacePrefix(report.cluster().namespace());
    secretPaths =
        report
            .plan()
            .skipsIn(Skip.Category.ABSENT)
            .map(skip -> skip.path().text())
            .filter(path -> !redact(path).equals(path))
            .collect(Collectors.toSet());
  }

  /** Returns a copy of the JSON in which each string that is such a path is redacted. */
  public JsonElement hidePathsIn(JsonElement json) {
    return switch (json) {
      case JsonObject object -> {
        JsonObject copy = new JsonObject();
        object.asMap().forEach((name, value) -> copy.add(name, hidePathsIn(value)));
        yield copy;
      }
      case JsonArray array -> {
        JsonArray copy = new JsonArray();
        // Several keys get the same placeholder, but a request must list each path only once.
        array.asList().stream().map(this::hidePathsIn).distinct().forEach(copy::add);
        yield copy;
      }
      case JsonPrimitive value when secretPaths.contains(value.getAsString()) ->
          new JsonPrimitive(redact(value.getAsString()));
      default -> json;
    };
  }

  /** Redacts an entry of the skipped items, including its message. */
  JsonObject hideInEntry(JsonObject entry) {
    String path = entry.get("path").getAsString();
    if (!secretPaths.contains(path)) {
      return entry;
    }
    String message = entry.get("message").getAsString();
    entry.addProperty("message", redactorOf(path).hideIn(message));
    entry.addProperty("path", redact(path));
    if (entry.has("paths")) {
      entry.add("paths", hidePathsIn(entry.get("paths")));
    }
    return entry;
  }

  private String redact(String path) {
    return redactorOf(path).hideIn(path);
  }

  /** Keeps the namespace, which would otherwise count as the start of a Base64 key. */
  private ArgumentRedactor redactorOf(String path) {
    int start = path.startsWith(namespacePrefix) ? namespacePrefix.length() : 0;
    return ArgumentRedactor.ofPath(path.substring(start));
  }
}
