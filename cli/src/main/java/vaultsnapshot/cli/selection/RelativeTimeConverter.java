package vaultsnapshot.cli.selection;

import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;

/**
 * Replaces a snapshot argument such as {@code 2h} with the time that it stands for. This happens
 * once, so that a suggested command still selects the same snapshot when it is run later.
 */
public record RelativeTimeConverter(InstantSource clock) implements ITypeConverter<String> {
  /** Returns a picocli factory that gives this converter the command's clock. */
  public static CommandLine.IFactory factory(InstantSource clock) {
    return new CommandLine.IFactory() {
      @Override
      public <T> T create(Class<T> type) throws Exception {
        return type == RelativeTimeConverter.class
            ? type.cast(new RelativeTimeConverter(clock))
            : CommandLine.defaultFactory().create(type);
      }
    };
  }

  /** Makes an age or a time of day absolute, unless a file has that name. Other text stays. */
  @Override
  public String convert(String argument) {
    return TimeConverter.dependsOnNow(argument) && SnapshotFile.findFile(argument).isEmpty()
        ? new TimeConverter(clock).convert(argument).toString()
        : argument;
  }

  /** Returns the time without date or zone, such as 09:30, that the user typed for an argument. */
  static Optional<String> findTypedTime(String convertedArgument, List<String> typedArguments) {
    Optional<Instant> time = TimeConverter.parseDateTime(convertedArgument);
    if (time.isEmpty() || typedArguments.contains(convertedArgument)) {
      return Optional.empty();
    }
    String day = LocalDate.ofInstant(time.get(), ZoneOffset.UTC).toString();
    return typedArguments.stream()
        .map(word -> word.replaceFirst("^--[a-z-]+=", ""))
        .filter(word ->
            TimeConverter.isTimeOfDay(word)
                && TimeConverter.lacksZone(TimeConverter.joinDateAndTime(day, word)))
        .filter(word ->
            TimeConverter.parseDateTime(TimeConverter.joinDateAndTime(day, word)).equals(time))
        .findFirst();
  }
}
