package vaultsnapshot.lambda;

import vaultsnapshot.core.errors.Failures;

/**
 * Gives the function's invoker the message of a failure, without its causes and stack trace. Lambda
 * would print those outside of the function's JSON log lines.
 */
final class InvocationFailedException extends RuntimeException {
  InvocationFailedException(Throwable failure) {
    super(Failures.message(failure), null, false, false);
  }
}
