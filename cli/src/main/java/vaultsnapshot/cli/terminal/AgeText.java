package vaultsnapshot.cli.terminal;

import java.time.Duration;
import vaultsnapshot.core.text.Amounts;

/** Words the age of a snapshot or a change. */
public final class AgeText {
  private AgeText() {}

  /** Returns how long ago something happened, such as "3 hours ago". */
  public static String ago(Duration age) {
    if (age.toMinutes() < 1) {
      return "just now";
    }
    if (age.toHours() < 2) {
      return Amounts.pluralize(age.toMinutes(), "minute") + " ago";
    }
    return (age.toDays() < 2
            ? Amounts.pluralize(age.toHours(), "hour")
            : Amounts.pluralize(age.toDays(), "day"))
        + " ago";
  }
}
