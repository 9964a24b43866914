package vaultsnapshot.support.servers;

import java.util.function.Function;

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
    String choice = System.getProperty("localstack", "auto");
    return switch (choice) {
      case "process" -> PROCESS;
      case "docker" -> DOCKER;
      case "auto" -> LocalstackInDocker.isPossible() ? DOCKER : PROCESS;
      default ->
          throw new TestServerException(
              "Unknown value -Dlocalstack=" + choice + ". Use auto, process or docker.");
    };
  }
}
