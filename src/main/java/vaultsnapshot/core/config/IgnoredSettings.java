package vaultsnapshot.core.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.InputProblems;

/**
 * The connection settings that the user has made, but this client can't use. They may explain why
 * {@code vault} connects, and this client doesn't.
 *
 * @param skippedCaCertificates a description of each CA certificate that Java can't parse
 * @param emptyCaFile the file in VAULT_CACERT if it is empty
 * @param variableNames the names of the environment variables that are set, but ignored
 */
public record IgnoredSettings(
    List<String> skippedCaCertificates, Optional<String> emptyCaFile, List<String> variableNames) {
  public static final IgnoredSettings NONE =
      new IgnoredSettings(List.of(), Optional.empty(), List.of());

  /** Returns sentences, without their periods, for the error of a failed connection. */
  public List<String> describe() {
    List<String> sentences = new ArrayList<>();
    describeSkippedCas().ifPresent(sentences::add);
    emptyCaFile.ifPresent(
        file -> sentences.add("VAULT_CACERT is '%s', which is an empty file".formatted(file)));
    if (!variableNames.isEmpty()) {
      sentences.add(
          "These variables are set, but vault-snapshot ignores them: "
              + String.join(", ", variableNames));
    }
    return sentences;
  }

  /** Returns a warning for each skipped CA, because Vault's next certificate may depend on it. */
  public List<String> caWarnings() {
    return skippedCaCertificates.stream()
        .map(
            "Skipped %s, because Java can't parse it. Backups will fail if Vault's certificate comes to depend on that CA. Copy the whole certificate again, or remove it."
                ::formatted)
        .toList();
  }

  public Optional<String> describeSkippedCas() {
    return skippedCaCertificates.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "These CAs were skipped, because Java can't parse them: "
                + InputProblems.joinFirstTen(skippedCaCertificates, ", "));
  }
}
