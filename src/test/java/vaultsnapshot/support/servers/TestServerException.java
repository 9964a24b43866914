package vaultsnapshot.support.servers;

/** A test server is not installed, didn't start, or returned an error. */
public final class TestServerException extends RuntimeException {
  public TestServerException(String message) {
    super(message);
  }

  public TestServerException(String message, Throwable cause) {
    super(message, cause);
  }
}
