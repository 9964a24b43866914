package vaultsnapshot.recovery.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;

/**
 * Policies.
 *
 * @param policies by their names
 */
record Policies(DataApi api, Map<String, JsonObject> policies) implements Items {
  private static final String PATH = "sys/policies/acl/";
  private static final Pattern PATHS = Pattern.compile("sys/polic(?:y|ies/acl)(?:/(.*))?");

  /** Vault writes these itself, and refuses changes. */
  private static final Set<String> BUILT_IN = Set.of("root", "response-wrapping", "control-group");

  /** Returns the API's path if this is one of a policy. Vault stores their names in lower case. */
  static String apiPath(String path) {
    Matcher policy = PATHS.matcher(path);
    return policy.matches()
        ? PATH + (policy.group(1) == null ? "" : policy.group(1).toLowerCase(Locale.ROOT))
        : path;
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> policy : policies.entrySet()) {
      if (!BUILT_IN.contains(policy.getKey())) {
        String text = policy.getValue().get("Raw").getAsString();
        receiver.accept(
            new Item(
                PATH + policy.getKey(),
                target -> compare(target, text),
                target -> api.write(target, Json.of("policy", text))));
      }
    }
  }

  private Difference compare(String target, String text) throws IOException, InterruptedException {
    return api.read(target)
        .map(live -> live.get("policy").getAsString())
        .map(live ->
            live.equals(text)
                ? Difference.SAME
                : new Difference(
                    Difference.State.LOSES_VALUE, live.hashCode(), List.of("change the text")))
        .orElse(Difference.MISSING);
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return PATH;
  }
}
