package vaultsnapshot.support.damage;

import java.util.List;

/**
 * One change of a cluster. It doesn't depend on any other.
 *
 * @param lines what {@code diff} prints for it, with single blanks and without times
 */
public record Damage(List<String> lines, Runnable action) {}
