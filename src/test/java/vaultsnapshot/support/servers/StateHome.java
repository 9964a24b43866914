package vaultsnapshot.support.servers;

import java.util.Map;

/** Keeps the backups of {@code recover} and {@code undo} out of the user's own state directory. */
public final class StateHome {
  public static final Map<String, String> VARIABLES =
      Map.of("XDG_STATE_HOME", WorkFolder.temporary("state").path().toString());

  private StateHome() {}
}
