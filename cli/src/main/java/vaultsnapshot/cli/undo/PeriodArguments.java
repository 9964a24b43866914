package vaultsnapshot.cli.undo;

import java.util.Optional;

/**
 * The period to undo, as typed, picked or saved. Each end is a time or names a snapshot.
 *
 * @param to the period's end; empty for the running cluster
 */
record PeriodArguments(String from, Optional<String> to) {}
