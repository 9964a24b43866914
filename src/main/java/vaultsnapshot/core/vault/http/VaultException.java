package vaultsnapshot.core.vault.http;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.errors.ExplainedException;

/** A failed request to Vault. Its message has the address, operation, error and remedy. */
public sealed class VaultException extends ExplainedException {
  private final Duration retryAfter;
  private Outcome outcome = Outcome.UNKNOWN;
  private @Nullable String messageWithoutAdvice;
  private int status;

  /** What is known about the effect of a failed request. */
  public enum Outcome {
    /** No node has received enough of the request to process it. */
    NOT_SENT,
    /** Vault itself has responded with an error or a redirect. */
    REFUSED,
    /** A node may have processed the request. Only a later read can tell. */
    UNKNOWN
  }

  /** Creates a failure that another attempt can't fix. */
  public VaultException(String message) {
    this(message, null);
  }

  /** Creates a failure that another attempt can't fix. */
  public VaultException(String message, @Nullable Throwable cause) {
    this(message, false, Duration.ZERO, cause);
  }

  private VaultException(
      String message, boolean canRetry, Duration retryAfter, @Nullable Throwable cause) {
    super(message, canRetry, cause);
    this.retryAfter = retryAfter;
  }

  /** Returns a transient failure, for example because a node is busy or in an election. */
  public static VaultException retryable(String message) {
    return retryable(message, Duration.ZERO);
  }

  static VaultException retryable(String message, Duration retryAfter) {
    return new VaultException(message, true, retryAfter, null);
  }

  public static VaultException connectionFailed(String message, Throwable cause) {
    return new VaultException(message, true, Duration.ZERO, cause);
  }

  public Outcome outcome() {
    return outcome;
  }

  public VaultException setOutcome(Outcome provenOutcome) {
    outcome = provenOutcome;
    return this;
  }

  VaultException setStatus(int httpStatus) {
    status = httpStatus;
    return this;
  }

  /** Returns whether Vault or a gateway has rejected the request with a 4xx status. */
  public boolean isClientError() {
    return isClientError(status);
  }

  /** 408, 460 and 499 don't count: gateways use them for a timeout or a closed connection. */
  public static boolean isClientError(int status) {
    return status / 100 == 4 && status != 408 && status != 460 && status != 499;
  }

  /** Returns the delay that the node requested (Retry-After), or zero. */
  public Duration retryAfter() {
    return retryAfter;
  }

  public VaultException setMessageWithoutAdvice(String text) {
    messageWithoutAdvice = text;
    return this;
  }

  /** Lets a caller give more specific advice. Empty if the advice must be kept. */
  public Optional<String> messageWithoutAdvice() {
    return Optional.ofNullable(messageWithoutAdvice);
  }

  /** The verdict of a whole search: the cluster has no leader. An election may still fix that. */
  public static final class NoLeader extends VaultException {
    public NoLeader(String message) {
      super(message, true, Duration.ZERO, null);
    }
  }

  /** A load balancer has no node for one request. That is never a 4xx, so it needs no status. */
  public static final class NoTarget extends VaultException {
    public NoTarget(VaultException failure) {
      super(failure.getMessage(), true, failure.retryAfter, failure.getCause());
      setOutcome(failure.outcome);
      failure.messageWithoutAdvice().ifPresent(this::setMessageWithoutAdvice);
    }
  }

  /** A standby has redirected the request, and no node has processed it. */
  public static final class Redirected extends VaultException {
    Redirected(String message) {
      super(message, true, Duration.ZERO, null);
      setOutcome(Outcome.REFUSED);
    }
  }

  /** The node is sealed, uninitialized or removed. Other nodes behind its address may be fine. */
  public static final class CannotServe extends VaultException {
    public CannotServe(String message, boolean canRetry) {
      super(message, canRetry, Duration.ZERO, null);
    }
  }

  /**
   * A 429, or a pause's 500. {@link VaultResponse} sets the outcome to REFUSED if it comes from
   * Vault itself.
   */
  public static final class RateLimited extends VaultException {
    RateLimited(String message, Duration retryAfter) {
      super(message, true, retryAfter, null);
    }
  }

  /** The upload of a snapshot broke off before its end, so the node has restored nothing. */
  public static final class CutOff extends VaultException {
    public CutOff(String message, VaultException cause) {
      super(message, cause);
      setOutcome(Outcome.NOT_SENT);
    }
  }

  /** A Vault Enterprise control group holds the request until someone approves it. */
  public static final class AwaitsApproval extends VaultException {
    AwaitsApproval(String message) {
      super(message);
      setOutcome(Outcome.REFUSED);
    }
  }

  /** A 403. {@link VaultResponse} sets the outcome to REFUSED if it comes from Vault itself. */
  public static final class PermissionDenied extends VaultException {
    PermissionDenied(String message) {
      super(message);
    }
  }
}
