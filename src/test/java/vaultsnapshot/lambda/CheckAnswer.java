package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.support.backup.Events;
import vaultsnapshot.support.backup.RunningFunction;

/** The answer of the check. */
record CheckAnswer(boolean passed, Map<String, JsonObject> byName) {
  /** Invokes the function with {@code events/check.json}. */
  static CheckAnswer of(RunningFunction function) {
    JsonObject answer = function.answer(Events.file("check.json").toString());
    assertThat(answer.get("status").getAsString()).isEqualTo("checked");
    Map<String, JsonObject> byName = new LinkedHashMap<>();
    for (JsonElement element : answer.getAsJsonArray("checks")) {
      byName.put(element.getAsJsonObject().get("check").getAsString(), element.getAsJsonObject());
    }
    CheckAnswer checks = new CheckAnswer(answer.get("passed").getAsBoolean(), byName);
    assertThat(checks.passed())
        .isEqualTo(checks.failedNames().isEmpty() && checks.notTriedNames().isEmpty());
    return checks;
  }

  List<String> names() {
    return List.copyOf(byName.keySet());
  }

  List<String> failedNames() {
    return with("failed");
  }

  /** Leaves out the checks that only await a backup. */
  List<String> notTriedNames() {
    return with("not-tried").stream()
        .filter(name -> !finding(name).startsWith("This check needs a stored snapshot"))
        .toList();
  }

  List<String> passedNames() {
    return with("passed");
  }

  String finding(String name) {
    assertThat(names()).contains(name);
    return byName.getOrDefault(name, new JsonObject()).get("finding").getAsString();
  }

  List<String> failedFindings() {
    return failedNames().stream().map(this::finding).toList();
  }

  private List<String> with(String result) {
    return byName.entrySet().stream()
        .filter(check -> check.getValue().get("result").getAsString().equals(result))
        .map(Map.Entry::getKey)
        .toList();
  }
}
