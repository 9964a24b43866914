package vaultsnapshot.support;

import org.assertj.core.api.Condition;
import vaultsnapshot.core.errors.ExplainedException;

/** Conditions for failures that say whether another attempt can help. */
public final class Explained {
  public static final Condition<Throwable> PERMANENT = canRetry(false);
  public static final Condition<Throwable> TEMPORARY = canRetry(true);

  private Explained() {}

  private static Condition<Throwable> canRetry(boolean expected) {
    return new Condition<>(
        failure -> failure instanceof ExplainedException known && known.canRetry() == expected,
        "an explained failure, and canRetry() is " + expected);
  }
}
