package vaultsnapshot.cli.terminal;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.history.Timeline;

/** Holds the timeline of {@code --history} for a whole command, so that no file is probed twice. */
public final class TimelineCache implements AutoCloseable {
  private Optional<Timeline> timeline = Optional.empty();

  TimelineCache() {}

  public Timeline get(Task<Timeline> create) throws IOException, InterruptedException {
    if (timeline.isEmpty()) {
      timeline = Optional.of(create.run());
    }
    return timeline.get();
  }

  @Override
  public void close() {
    timeline.ifPresent(Timeline::close);
    timeline = Optional.empty();
  }
}
