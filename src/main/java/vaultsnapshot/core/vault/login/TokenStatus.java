package vaultsnapshot.core.vault.login;

import com.google.gson.JsonObject;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/**
 * How long a token will work.
 *
 * @param uses how often it still works; 0 is unlimited
 * @param expires false only for root tokens
 * @param periodic whether renewals can keep it valid for ever
 */
public record TokenStatus(long uses, boolean expires, boolean periodic) {
  private static final String ADVICE =
      "Store a periodic token there instead. You can create one with: vault token create -orphan -period=768h -policy=snapshot";

  public static TokenStatus read(JsonObject data) {
    return new TokenStatus(
        number(data, "num_uses"),
        number(data, "ttl") > 0,
        number(data, "period") > 0 && number(data, "explicit_max_ttl") == 0);
  }

  private static long number(JsonObject data, String name) {
    return Json.wholeNumber(data, name).orElse(0L);
  }

  /** Returns whether each request brings the token closer to its end. */
  public boolean isLimited() {
    return uses != 0;
  }

  /** Returns why backups with this token will stop, and what to do. */
  public Optional<String> problem() {
    if (isLimited()) {
      return Optional.of(
          "The Vault token in the Secrets Manager secret has a limited number of uses left. Backups will stop when it reaches that limit. "
              + ADVICE);
    }
    return expires && !periodic
        ? Optional.of(
            "The Vault token in the Secrets Manager secret will expire, which will stop backups. "
                + ADVICE)
        : Optional.empty();
  }
}
