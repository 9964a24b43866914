package vaultsnapshot.stack.status;

import java.time.Instant;

/**
 * An error from the log of the backup function or the audit function.
 *
 * @param newest false if the search ended at its limit, so that the log may have a newer error
 */
public record LoggedError(Instant time, String message, boolean newest) {}
