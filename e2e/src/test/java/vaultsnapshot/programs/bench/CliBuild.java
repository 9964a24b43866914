package vaultsnapshot.programs.bench;

import java.nio.file.Path;
import java.util.List;
import vaultsnapshot.support.servers.InstalledTools;

/**
 * A build of the CLI to measure.
 *
 * @param suffix distinguishes its rows in a table
 */
record CliBuild(Path jar, String suffix) {
  /** Returns this project's build, followed by that of {@code --baseline} if there is one. */
  static List<CliBuild> all() {
    CliBuild current = new CliBuild(InstalledTools.commandLineJar(), "");
    String baseline = System.getProperty("baseline");
    return baseline == null
        ? List.of(current)
        : List.of(current, new CliBuild(Path.of(baseline), ", baseline"));
  }
}
