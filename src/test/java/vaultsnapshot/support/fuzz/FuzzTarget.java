package vaultsnapshot.support.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that a parser behaves correctly for any input.
 *
 * @param longestBytes the maximum length of an input
 * @param seeds valid inputs, from which the fuzzer derives others
 */
public record FuzzTarget(int longestBytes, Parser parser, List<byte[]> seeds) {
  /** Runs a parser. */
  @FunctionalInterface
  public interface Parser {
    /**
     * Parses the input.
     *
     * @throws Exception if there is a bug. Targets catch the exceptions that are allowed
     */
    void run(byte[] input) throws Exception;
  }

  public static FuzzTarget ofTexts(int longestBytes, Parser parser, String... seeds) {
    return new FuzzTarget(
        longestBytes, parser, Stream.of(seeds).map(text -> text.getBytes(UTF_8)).toList());
  }
}
