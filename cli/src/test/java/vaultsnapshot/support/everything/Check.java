package vaultsnapshot.support.everything;

import java.util.Optional;
import java.util.function.Function;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * Compares one piece of data.
 *
 * @param path the path of the data
 * @param expected what the original cluster answers
 * @param answer asks a cluster
 */
record Check(String path, String expected, Function<BaoApi, String> answer) {
  Optional<Difference> compare(BaoApi other) {
    String actual;
    try {
      actual = answer.apply(other);
    } catch (TestServerException refused) {
      actual = String.valueOf(refused.getMessage());
    }
    return actual.equals(expected)
        ? Optional.empty()
        : Optional.of(new Difference(path, expected, actual));
  }
}
