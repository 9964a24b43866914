package vaultsnapshot.support;

import java.util.Random;

/** The seed of the tests that choose at random. To try another one, add {@code -Dseed=2}. */
public final class Seed {
  private Seed() {}

  /** Prints the seed, so that the log of a failed test says how to repeat it. */
  public static Random random() {
    long seed = Long.getLong("seed", 1);
    System.out.println("Random choices follow from -Dseed=" + seed);
    return new Random(seed);
  }
}
