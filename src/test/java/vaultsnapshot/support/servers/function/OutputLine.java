package vaultsnapshot.support.servers.function;

/**
 * A line that the function printed.
 *
 * @param standardError whether it was printed to standard error
 * @param text the line without its line break
 */
public record OutputLine(boolean standardError, String text) {}
