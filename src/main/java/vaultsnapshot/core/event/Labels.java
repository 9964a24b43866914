package vaultsnapshot.core.event;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.config.StorageSettings;

/** Converts the label that a user gives a manual snapshot to its form in the S3 key. */
public final class Labels {
  public static final String FORMAT_ADVICE =
      "Use 1 to 63 letters, digits, dots, dashes and underscores, starting with a letter or digit. Labels that resemble a Vault token (hvs.XXXX) are rejected, to avoid exposing a secret";

  private static final Pattern VAULT_TOKEN_PATTERN = Pattern.compile("\\b(hv)?[sbr]\\.[\\w-]{24}");

  private Labels() {}

  /**
   * Returns the label in lower case, with dashes in place of dots and underscores. Returns empty if
   * the label is invalid or resembles a Vault token.
   */
  public static Optional<String> normalize(String rawLabel) {
    return Optional.of(rawLabel.toLowerCase(Locale.ROOT).replaceAll("[._]", "-"))
        .filter(label ->
            StorageSettings.isValidSnapshotLabel(label)
                && !VAULT_TOKEN_PATTERN.matcher(rawLabel).find());
  }
}
