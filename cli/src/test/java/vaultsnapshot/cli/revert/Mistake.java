package vaultsnapshot.cli.revert;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * An intended change that a run takes back by mistake, and the checks that judge the run's revert.
 * The checks only use Vault's API and the systems behind it.
 */
final class Mistake {
  /**
   * Something that a client can observe.
   *
   * @param excuse the warning with which a plan may say that this won't be reverted
   */
  record Check(Supplier<Object> observe, Optional<String> excuse) {}

  final List<String> paths;
  final List<Check> checks = new ArrayList<>();
  Runnable change = () -> {};
  Runnable afterRun = () -> {};
  Runnable laterWork = () -> {};
  boolean replacesCredentials;

  /** The fixture has already created what the snapshot should have at these paths. */
  Mistake(String... paths) {
    this.paths = List.of(paths);
  }

  Mistake change(Runnable action) {
    change = action;
    return this;
  }

  Mistake afterRun(Runnable action) {
    afterRun = action;
    return this;
  }

  Mistake laterWork(Runnable action) {
    laterWork = action;
    return this;
  }

  Mistake withOldCredentials() {
    replacesCredentials = true;
    return this;
  }

  Mistake check(Supplier<Object> observe) {
    checks.add(new Check(observe, Optional.empty()));
    return this;
  }

  Mistake checkUnlessWarned(String warning, Supplier<Object> observe) {
    checks.add(new Check(observe, Optional.of(warning)));
    return this;
  }

  List<Object> observe() {
    return checks.stream().map(check -> check.observe().get()).toList();
  }
}
