package vaultsnapshot.support.commands;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import vaultsnapshot.support.servers.WorkFolder;

/** Keeps the backups of {@code recover} and {@code undo} out of the user's own state directory. */
public final class StateHome {
  private static final Path PARENT = WorkFolder.temporary("state").path();
  private static final AtomicInteger COUNT = new AtomicInteger();

  private StateHome() {}

  /** Selects a new directory each time, because {@code undo} would print other tests' runs. */
  public static Map<String, String> variables() {
    return Map.of(
        "XDG_STATE_HOME", PARENT.resolve(Integer.toString(COUNT.incrementAndGet())).toString());
  }
}
