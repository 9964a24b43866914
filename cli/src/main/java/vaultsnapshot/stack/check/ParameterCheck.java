package vaultsnapshot.stack.check;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.Schedule;
import vaultsnapshot.stack.TemplateDefaults;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;
import vaultsnapshot.stack.samconfig.SamConfigEnv;

/** Finds stack parameters that are probably mistakes. */
record ParameterCheck(BackupStack stack) {
  /** Reports each parameter that differs from samconfig.toml or, if unset there, its default. */
  List<StackFinding> compareWith(SamConfigEnv configEnv) {
    Map<String, String> configuredValues;
    try {
      if (!configEnv.isSetUp()) {
        // The stack got its parameters elsewhere, for example from SAM's command line.
        return List.of();
      }
      configuredValues = configEnv.parameters();
    } catch (InvalidInputException unreadable) {
      return note(
          "parameters",
          "Couldn't compare the stack with the SAM configuration. " + unreadable.getMessage());
    }
    List<StackFinding> findings = new ArrayList<>();
    for (String name : new TreeSet<>(stack.parameters().keySet())) {
      String deployedValue = stack.parameter(name);
      // Ignore backslashes, because SAM removes the one before a space or a quote.
      String expectedValue =
          configuredValues
              .getOrDefault(name, TemplateDefaults.defaultValue(name))
              .replace("\\", "");
      boolean hasFormerDefault =
          !configuredValues.containsKey(name) && TemplateDefaults.wasDefault(name, deployedValue);
      if (deployedValue.equals(expectedValue) || hasFormerDefault) {
        continue;
      }
      String text =
          configuredValues.containsKey(name)
              ? "The stack has \"%s\", but %s has \"%s\". Run sam deploy to apply the file's value, or correct the file."
                  .formatted(deployedValue, configEnv.file(), expectedValue)
              : "The stack still has \"%s\", although %s doesn't set this parameter, because SAM keeps previously deployed values. To return to the default, add '%s=\"%s\"' to parameter_overrides and run sam deploy. To keep the deployed value, add that instead."
                  .formatted(deployedValue, configEnv.file(), name, expectedValue);
      findings.add(new StackFinding(Result.WARNING, name, text));
    }
    return findings;
  }

  /** Reports a schedule so infrequent that TooOldAlarm fires even if every backup succeeds. */
  List<StackFinding> checkSchedule() {
    if (!stack.hasSchedule()) {
      return note(
          "schedule",
          "The stack parameter Schedule is none, so you must trigger backups with your own scheduler.");
    }
    Schedule schedule = new Schedule(stack.parameter("Schedule"));
    Optional<Duration> interval = schedule.longestInterval();
    if (interval.isEmpty()) {
      return note(
          "schedule",
          "Can't calculate when %s runs. Make sure that backups are at most MaxAgeHours apart."
              .formatted(schedule.expression()));
    }
    if (interval.get().compareTo(stack.maxSnapshotAge()) <= 0) {
      return List.of();
    }
    // Suggest a margin of two hours, as in template.yaml: 3 for hourly backups, 26 for daily ones.
    long hours = Math.ceilDiv(interval.get().toMinutes(), 60);
    return List.of(
        new StackFinding(
            Result.WARNING,
            "schedule",
            "With %s, backups are up to %d hours apart, but MaxAgeHours is %s, so TooOldAlarm will fire even when backups succeed. Set MaxAgeHours=%d, or back up more often."
                .formatted(
                    schedule.expression(), hours, stack.parameter("MaxAgeHours"), hours + 2)));
  }

  private static List<StackFinding> note(String check, String text) {
    return List.of(new StackFinding(Result.NOTE, check, text));
  }
}
