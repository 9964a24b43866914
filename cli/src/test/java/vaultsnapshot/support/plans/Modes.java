package vaultsnapshot.support.plans;

import java.util.List;
import vaultsnapshot.cli.approval.Interaction;

/** Reads an {@link Interaction} from the names of its fields that are true. */
public final class Modes {
  private Modes() {}

  public static Interaction of(String names) {
    List<String> given = List.of(names.split(" "));
    return new Interaction(
        given.contains("terminal"),
        given.contains("dryRun"),
        given.contains("yes"),
        given.contains("confirm"),
        given.contains("json"),
        given.contains("out"),
        given.contains("saved"));
  }
}
