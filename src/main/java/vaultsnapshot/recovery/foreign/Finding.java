package vaultsnapshot.recovery.foreign;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.foreign.Format.Kind;

/**
 * What a file, or a part of it, has turned out to be.
 *
 * @param layers describes each layer, the outermost first
 * @param kind that of the innermost layer
 * @param filters the programs of a pipeline that gets the content out; empty if there is none
 * @param advice what to do if there is no pipeline
 */
record Finding(List<String> layers, Kind kind, Optional<List<String>> filters, String advice) {
  static final Finding SNAPSHOT =
      new Finding(List.of(Format.SNAPSHOT.description), Kind.SNAPSHOT, Optional.of(List.of()), "");

  /** Describes a format whose content stays unseen. */
  static Finding of(Format format) {
    return new Finding(
        List.of(format.description),
        format.kind,
        format.filter.isEmpty() ? Optional.empty() : Optional.of(List.of(format.filter)),
        format.advice);
  }

  static Finding withoutCommand(String description, Kind kind, String advice) {
    return new Finding(List.of(description), kind, Optional.empty(), advice);
  }

  /** Puts a layer around it. */
  Finding inside(Format layer) {
    return new Finding(join(List.of(layer.description), layers), kind, filters, advice);
  }

  /** Puts programs in front of its pipeline. */
  Finding after(String... programs) {
    return new Finding(layers, kind, filters.map(rest -> join(List.of(programs), rest)), advice);
  }

  /** Takes the pipeline away, because an archive's program might not get the content out. */
  Finding byHand() {
    return filters.isEmpty()
        ? this
        : new Finding(layers, kind, Optional.empty(), "Unpack the archive.");
  }

  /** Adds its name in an archive. */
  Finding named(String member) {
    List<String> named = new ArrayList<>(layers);
    named.set(0, "%s (%s)".formatted(layers.getFirst(), Printable.line(member)));
    return new Finding(named, kind, filters, advice);
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
