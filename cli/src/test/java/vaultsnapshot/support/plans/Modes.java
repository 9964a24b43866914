package vaultsnapshot.support.plans;

import java.util.List;
import vaultsnapshot.cli.approval.PromptPolicy;

/** Reads an {@link PromptPolicy} from the names of its fields that are true. */
public final class Modes {
  private Modes() {}

  public static PromptPolicy of(String names) {
    List<String> given = List.of(names.split(" "));
    return new PromptPolicy(
        given.contains("terminal"),
        given.contains("dryRun"),
        given.contains("yes"),
        given.contains("confirm"),
        given.contains("json"),
        given.contains("out"),
        given.contains("saved"));
  }
}
