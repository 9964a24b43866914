package vaultsnapshot.support.servers.function;

import vaultsnapshot.support.servers.TestServerException;

/** The result of a Lambda invocation, as the caller gets it. */
public sealed interface InvocationResult {
  /** Returns the handler's answer, or an error document with a stack trace. */
  String body();

  /** The handler returned an answer. */
  record Success(String body) implements InvocationResult {}

  /**
   * The handler threw an exception, or the function didn't start, crashed or timed out.
   *
   * @param type the class of the exception, or Lambda's {@code Runtime.ExitError} or {@code
   *     Sandbox.Timedout}
   */
  record Failure(String type, String message, String body) implements InvocationResult {}

  /**
   * Returns the answer of a successful invocation.
   *
   * @throws TestServerException if the invocation failed
   */
  default String successBody() {
    if (this instanceof Failure failure) {
      throw new TestServerException(
          "The function failed: " + failure.type() + ": " + failure.message());
    }
    return body();
  }
}
