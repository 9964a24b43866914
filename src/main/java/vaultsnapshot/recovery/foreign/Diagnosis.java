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
record Diagnosis(List<String> layers, Kind kind, Optional<List<String>> filters, String advice) {
  static final Diagnosis SNAPSHOT =
      new Diagnosis(
          List.of(Format.SNAPSHOT.description), Kind.SNAPSHOT, Optional.of(List.of()), "");

  /** Describes a format whose content stays unseen. */
  static Diagnosis of(Format format) {
    return new Diagnosis(
        List.of(format.description),
        format.kind,
        format.filter.isEmpty() ? Optional.empty() : Optional.of(List.of(format.filter)),
        format.advice);
  }

  static Diagnosis withoutCommand(String description, Kind kind, String advice) {
    return new Diagnosis(List.of(description), kind, Optional.empty(), advice);
  }

  /** Adds an outer layer, such as a compression, to the diagnosis. */
  Diagnosis inside(Format layer) {
    return new Diagnosis(join(List.of(layer.description), layers), kind, filters, advice);
  }

  /** Puts programs in front of its pipeline. */
  Diagnosis after(String... programs) {
    return new Diagnosis(layers, kind, filters.map(rest -> join(List.of(programs), rest)), advice);
  }

  /** Takes the pipeline away, because an archive's program might not get the content out. */
  Diagnosis byHand() {
    return filters.isEmpty()
        ? this
        : new Diagnosis(layers, kind, Optional.empty(), "Unpack the archive.");
  }

  /** Adds the name that the diagnosed file has inside an archive. */
  Diagnosis named(String member) {
    List<String> named = new ArrayList<>(layers);
    named.set(0, "%s (%s)".formatted(layers.getFirst(), Printable.line(member)));
    return new Diagnosis(named, kind, filters, advice);
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
