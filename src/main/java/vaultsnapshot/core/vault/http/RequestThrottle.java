package vaultsnapshot.core.vault.http;

import java.io.IOException;
import vaultsnapshot.core.tasks.IoSupplier;

/** Decides when a request may be sent. Only the CLI overlaps enough requests to need one. */
@FunctionalInterface
public interface RequestThrottle {
  /** Sends every request at once. */
  RequestThrottle NONE = (_, attempt) -> attempt.get();

  /** Runs {@code attempt}, which sends the request once, when it is that request's turn. */
  OpenResponse sendInTurn(VaultRequest request, IoSupplier<OpenResponse> attempt)
      throws IOException, InterruptedException;
}
