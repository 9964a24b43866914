package vaultsnapshot.recovery.plan;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * One fact in a plan or result, such as a side effect or the reason for skipping an item. It
 * consists of a code and its arguments, which the code's comment describes.
 *
 * @param paths the Vault paths that the note refers to, such as that of a missing mount
 * @param values the other arguments: names, numbers and times, but never a secret
 */
public record Note(Code code, List<FullPath> paths, List<String> values) {

  /**
   * The kind of a note. The names of the enum constants appear in the JSON output, so users'
   * scripts depend on them.
   */
  public sealed interface Code
      permits SideEffect,
          OmissionReason,
          ItemProblem,
          PlanNotice,
          SnapshotWarning,
          MergeSkipReason,
          UnknownCode {
    /** Returns the enums that have all codes of this version. */
    static List<Class<?>> enums() {
      return Stream.of(Code.class.getPermittedSubclasses()).filter(Class::isEnum).toList();
    }

    String name();

    default Note note(Object... values) {
      return noteWithValues(List.of(values));
    }

    default Note noteWithValues(Collection<?> values) {
      return new Note(this, List.of(), values.stream().map(String::valueOf).toList());
    }

    default Note noteAbout(FullPath path, Object... values) {
      return new Note(this, List.of(path), note(values).values());
    }

    default Note noteAbout(Collection<FullPath> paths) {
      return new Note(this, List.copyOf(paths), List.of());
    }

    default List<Note> noteIfAny(Collection<?> values) {
      return values.isEmpty() ? List.of() : List.of(noteWithValues(values));
    }
  }

  /** Thrown for a missing or mistyped path or value, which only an edited plan file can have. */
  public static final class InvalidArgument extends IllegalArgumentException {
    InvalidArgument(Code code) {
      super(
          "the note '%s' has a missing or invalid value"
              .formatted(JsonMapper.kebabCase((Enum<?>) code)));
    }
  }

  public FullPath pathAt(int index) {
    return argument(paths, index);
  }

  public FullPath lastPath() {
    return pathAt(paths.size() - 1);
  }

  public String valueAt(int index) {
    return argument(values, index);
  }

  public String lastValue() {
    return valueAt(values.size() - 1);
  }

  public long numberAt(int index) {
    return Long.parseLong(requireTextMatching(index, "\\d{1,18}"));
  }

  public boolean booleanAt(int index) {
    return Boolean.parseBoolean(requireTextMatching(index, "true|false"));
  }

  public <T extends Enum<T>> T enumConstant(int index, Class<T> type) {
    return Stream.of(type.getEnumConstants())
        .filter(each -> each.name().equals(valueAt(index)))
        .findFirst()
        .orElseThrow(() -> new InvalidArgument(code));
  }

  private String requireTextMatching(int index, String pattern) {
    if (!valueAt(index).matches(pattern)) {
      throw new InvalidArgument(code);
    }
    return valueAt(index);
  }

  private <T> T argument(List<T> arguments, int index) {
    if (index < 0 || index >= arguments.size()) {
      throw new InvalidArgument(code);
    }
    return arguments.get(index);
  }

  /**
   * Returns whether this note says that an item keeps current credentials that {@code
   * --old-credentials} would revert. A rotated transit key, whose note names {@code
   * latest_version}, doesn't count, because removing its newer versions would make data unreadable.
   */
  public boolean saysCredentialsKept() {
    return is(MergeSkipReason.KEPT_CREDENTIALS) && !values.contains("latest_version");
  }

  /** Looks for {@link SideEffect#UNCERTAIN}, the only second value that such a note can have. */
  public boolean mayLoseVersion() {
    return is(SideEffect.KEEPS_VERSION) && values.size() > 1;
  }

  /** Looks for {@link PlanNotice#IN_OTHER_NAMESPACE}, the only value that these notes can have. */
  public boolean isInOtherNamespace() {
    return (is(PlanNotice.WITHOUT_KV_HISTORY)
            || is(PlanNotice.WITHOUT_PKI_HISTORY)
            || is(PlanNotice.WITHOUT_WRAPPING_KEY))
        && !values.isEmpty();
  }

  /** Returns whether this note says that an item is newer than the snapshot, and is kept. */
  public boolean saysAdded() {
    return is(OmissionReason.ADDED) || saysAddedAccess();
  }

  /** Returns whether a KV secret is skipped, because the user may want a newer version of it. */
  public boolean saysNewerVersion() {
    return is(ItemProblem.HAS_NEWER_VERSION)
        || is(MergeSkipReason.WRITTEN_BEFORE_START)
        || is(MergeSkipReason.ROLLED_BACK);
  }

  /** Returns whether an undo keeps a KV secret, because it isn't part of the incident. */
  public boolean saysKeptForItsTimes() {
    return is(MergeSkipReason.KEPT_FROM_BEFORE_START) || is(MergeSkipReason.KEPT_FROM_AFTER_END);
  }

  public boolean saysAddedAccess() {
    return code instanceof MergeSkipReason reason
        && reason.kind() == MergeSkipReason.Kind.ADDED_ACCESS;
  }

  public boolean isTypoHint() {
    return is(ItemProblem.PATH_SYNTAX)
        || is(ItemProblem.SIMILAR_PATHS)
        || is(ItemProblem.SAME_NAME_ELSEWHERE);
  }

  public boolean is(Code other) {
    return code.equals(other);
  }
}
