package vaultsnapshot.recovery.compare;

import com.google.gson.JsonElement;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Serializes values for {@link Difference#plusLiveValuesHash}. The MACs of saved plans cover this
 * output, so it must never change, even if the classes that it mentions do.
 */
final class HashInput {
  private HashInput() {}

  static String serialize(@Nullable Object value) {
    return switch (value) {
      case String text -> text;
      case Long number -> Long.toString(number);
      case Instant time -> DateTimeFormatter.ISO_INSTANT.format(time);
      case JsonElement json -> json.toString();
      case Optional<?> optional ->
          optional.map(each -> "Optional[" + serialize(each) + "]").orElse("Optional.empty");
      case List<?> list ->
          list.stream().map(HashInput::serialize).collect(Collectors.joining(", ", "[", "]"));
      case SortedMap<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> serialize(entry.getKey()) + "=" + serialize(entry.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      case FullPath path -> "FullPath[text=" + path.text() + "]";
      case Note note ->
          "Note[code=%s, paths=%s, values=%s]"
              .formatted(note.code().name(), serialize(note.paths()), serialize(note.values()));
      case null, default -> throw new IllegalArgumentException("This type has no stable text");
    };
  }
}
