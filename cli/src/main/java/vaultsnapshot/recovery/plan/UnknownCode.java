package vaultsnapshot.recovery.plan;

/**
 * A code in a plan's file that this version doesn't have, such as a retired one. The note's value
 * is the message that the file stores. No fresh plan has such a note, so it approves nothing.
 */
public record UnknownCode(String name) implements Note.Code {}
