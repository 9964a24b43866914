package vaultsnapshot.support.servers.aws;

import java.util.function.Function;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.TestServerException;

/** The ways to run LocalStack. */
enum LocalstackMode {
  PROCESS(LocalstackProcess::start),
  DOCKER(LocalstackInDocker::start);

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final Function<LocalCa, LocalstackServer> starter;

  LocalstackMode(Function<LocalCa, LocalstackServer> starter) {
    this.starter = starter;
  }

  /** Starts LocalStack with a certificate of this CA. */
  LocalstackServer start(LocalCa ca) {
    return starter.apply(ca);
  }

  /** Returns the way that the system property {@code localstack} selects. */
  static LocalstackMode chosen() {
    String choice = System.getProperty("localstack", "process");
    return switch (choice) {
      // Detecting Docker would start a container, which fails with some engines, such as Colima.
      case "process", "auto" -> PROCESS;
      case "docker" -> DOCKER;

      default ->
          throw new TestServerException(
              "Unknown value -Dlocalstack=" + choice + ". Use process or docker.");
    };
  }
}
