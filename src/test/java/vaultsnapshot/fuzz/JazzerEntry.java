package vaultsnapshot.fuzz;

import vaultsnapshot.support.fuzz.FuzzTarget;

/** The class that Jazzer calls. */
public final class JazzerEntry {
  private static FuzzTarget target = FuzzTargets.all().values().iterator().next();

  private JazzerEntry() {}

  /** Selects the target. Jazzer calls this once, with the value of {@code --target_args}. */
  public static void fuzzerInitialize(String[] arguments) {
    target = FuzzTargets.named(arguments[0]);
  }

  /** Runs the target. Jazzer calls this for each input. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    target.parser().run(input);
  }
}
