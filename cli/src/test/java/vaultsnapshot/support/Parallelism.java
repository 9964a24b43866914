package vaultsnapshot.support;

import java.util.stream.Stream;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/**
 * How many writes the tests let run at once. To try another number, add {@code -Dparallelism=32}.
 */
public final class Parallelism {
  private static final String OPTION = "--parallelism";

  private Parallelism() {}

  public static int chosen() {
    return Integer.getInteger("parallelism", ParallelCalls.DEFAULT_THREADS);
  }

  /** Adds a chosen number to the words of {@code recover} or {@code undo}, unless they have one. */
  public static String[] addTo(String... words) {
    boolean needsOption =
        chosen() != ParallelCalls.DEFAULT_THREADS
            && words.length > 0
            && words[0].matches("recover|undo")
            && Stream.of(words).noneMatch(word -> word.startsWith(OPTION));
    return needsOption
        ? Stream.concat(Stream.of(words[0], OPTION + "=" + chosen()), Stream.of(words).skip(1))
            .toArray(String[]::new)
        : words;
  }
}
