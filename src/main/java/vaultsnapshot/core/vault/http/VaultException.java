package vaultsnapshot.core.vault.http;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * A failed request to Vault. The message contains the address, the operation, the error, and how to
 * fix it.
 */
public sealed class VaultException extends ExplainedException {
  private final boolean unanswered;
  private final Duration retryAfter;
  private @Nullable String observation;

  /** Creates a failure that another attempt can't fix. */
  public VaultException(String message) {
    this(message, null);
  }

  /** Creates a failure that another attempt can't fix. */
  public VaultException(String message, @Nullable Throwable cause) {
    this(message, false, false, Duration.ZERO, cause);
  }

  private VaultException(
      String message,
      boolean canRetry,
      boolean unanswered,
      Duration retryAfter,
      @Nullable Throwable cause) {
    super(message, canRetry, cause);
    this.unanswered = unanswered;
    this.retryAfter = retryAfter;
  }

  /** Returns a transient failure, for example because a node is busy or in an election. */
  public static VaultException temporary(String message) {
    return temporary(message, Duration.ZERO);
  }

  static VaultException temporary(String message, Duration retryAfter) {
    return new VaultException(message, true, false, retryAfter, null);
  }

  /**
   * Returns a transient failure caused by a connection that failed or broke.
   *
   * @param sent whether the request may have reached the node
   */
  public static VaultException broken(String message, boolean sent, Throwable cause) {
    return new VaultException(message, true, sent, Duration.ZERO, cause);
  }

  /** Returns whether the node may have processed the request although it didn't respond. */
  public boolean unanswered() {
    return unanswered;
  }

  /** Returns the delay that the node requested (Retry-After), or zero. */
  public Duration retryAfter() {
    return retryAfter;
  }

  /** Records the part of the message that says what happened, and returns this exception. */
  public VaultException withObservation(String text) {
    observation = text;
    return this;
  }

  /**
   * Returns the message without its advice, for a caller that knows more about the cause. Returns
   * empty if the advice must be kept.
   */
  public Optional<String> observation() {
    return Optional.ofNullable(observation);
  }

  /** No node reaches a leader, or a load balancer has no node. An election may still fix that. */
  public static final class NoLeader extends VaultException {
    public NoLeader(String message) {
      super(message, true, false, Duration.ZERO, null);
    }
  }

  /** A load balancer has no node to which it could send the request. */
  public static final class NoTarget extends VaultException {
    public NoTarget(VaultException failure) {
      super(failure.getMessage(), true, failure.unanswered, failure.retryAfter, failure.getCause());
      failure.observation().ifPresent(this::withObservation);
    }
  }

  /** A standby has redirected the request, and no node has processed it. */
  public static final class Redirected extends VaultException {
    Redirected(String message) {
      super(message, true, false, Duration.ZERO, null);
    }
  }

  /** The node is sealed, uninitialized or removed. Other nodes behind its address may be fine. */
  public static final class CannotServe extends VaultException {
    public CannotServe(String message, boolean canRetry) {
      super(message, canRetry, false, Duration.ZERO, null);
    }
  }

  /** A rate limit has rejected the request, so no node has processed it. */
  public static final class RateLimited extends VaultException {
    RateLimited(String message, Duration retryAfter) {
      super(message, true, false, retryAfter, null);
    }
  }

  /**
   * The upload of a snapshot for a restore broke off before its end, so the node has restored
   * nothing.
   */
  public static final class CutOff extends VaultException {
    public CutOff(String message, VaultException cause) {
      super(message, cause);
    }
  }

  /** A Vault Enterprise control group holds the request until someone approves it. */
  public static final class AwaitsApproval extends VaultException {
    AwaitsApproval(String message) {
      super(message);
    }
  }

  /** Vault has returned 403, so it hasn't processed the request. */
  public static final class PermissionDenied extends VaultException {
    PermissionDenied(String message) {
      super(message);
    }
  }
}
