package vaultsnapshot.recovery.recover.online;

import java.util.Optional;

/**
 * The items that a user wants.
 *
 * @param path a path in the snapshot. With a slash at its end, it means a folder or an engine
 * @param target where they go
 */
public record Selection(String path, String target) {
  /**
   * Selects {@code path}.
   *
   * @param target where it goes. Like in {@code cp}, a folder keeps the name of a single item
   */
  public static Selection of(String path, Optional<String> target) {
    String from = Policies.apiPath(path);
    String to = target.map(Policies::apiPath).orElse(from);
    if (from.endsWith("/")) {
      return new Selection(from, to.endsWith("/") ? to : to + "/");
    }
    return new Selection(
        from, to.endsWith("/") ? to + from.substring(from.lastIndexOf('/') + 1) : to);
  }

  public boolean isFolder() {
    return path.endsWith("/");
  }

  public Selection asFolder() {
    return isFolder() ? this : new Selection(path + "/", target + "/");
  }

  /** Returns whether {@code part} is this path, or in the folder of this name. */
  public boolean contains(Selection part) {
    return part.asFolder().path.startsWith(asFolder().path);
  }

  /** Returns whether this is in the folder, or contains it. */
  boolean touches(String folder) {
    return asFolder().path.startsWith(folder) || folder.startsWith(asFolder().path);
  }

  /** Returns it without the path of a namespace, if it and its target are in there. */
  public Optional<Selection> below(String prefix) {
    return path.startsWith(prefix) && target.startsWith(prefix)
        ? Optional.of(
            of(path.substring(prefix.length()), Optional.of(target.substring(prefix.length()))))
        : Optional.empty();
  }

  public Selection withPrefix(String prefix) {
    return new Selection(prefix + path, prefix + target);
  }

  /** Removes blanks and a slash at the end, as {@code vault kv get} does. */
  public Selection stripped() {
    return new Selection(path.replaceFirst("/?\\s*$", ""), target.replaceFirst("/?\\s*$", ""));
  }

  /** Returns where an item of the snapshot goes, or nothing if it isn't selected. */
  public Optional<String> targetOf(String item) {
    boolean selected = isFolder() ? item.startsWith(path) : item.equals(path);
    return selected ? Optional.of(target + item.substring(path.length())) : Optional.empty();
  }
}
