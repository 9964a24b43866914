package vaultsnapshot.recovery.foreign;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.foreign.Format.Kind;

/**
 * The detected format of a file or an archive member, and how to extract its content.
 *
 * @param layers a description of each nested format, such as "a gzip file", the outermost first
 * @param kind the category of the innermost format
 * @param commands the commands of a shell pipeline that extracts the content; empty if there is no
 *     such pipeline
 * @param advice what the user should do if there is no pipeline
 */
record Diagnosis(List<String> layers, Kind kind, Optional<List<String>> commands, String advice) {
  static final Diagnosis SNAPSHOT =
      new Diagnosis(
          List.of(Format.SNAPSHOT.description), Kind.SNAPSHOT, Optional.of(List.of()), "");

  /**
   * Returns the diagnosis for a format that is recognized, but not unpacked to inspect its content.
   */
  static Diagnosis of(Format format) {
    return new Diagnosis(
        List.of(format.description),
        format.kind,
        format.decodeCommand.isEmpty()
            ? Optional.empty()
            : Optional.of(List.of(format.decodeCommand)),
        format.advice);
  }

  static Diagnosis withoutCommand(String description, Kind kind, String advice) {
    return new Diagnosis(List.of(description), kind, Optional.empty(), advice);
  }

  /** Adds an outer layer, such as a compression, to the diagnosis. */
  Diagnosis withOuterLayer(Format layer) {
    return new Diagnosis(join(List.of(layer.description), layers), kind, commands, advice);
  }

  /** Returns this diagnosis with shell commands added to the start of its extraction pipeline. */
  Diagnosis withLeadingCommands(String... programs) {
    return new Diagnosis(layers, kind, commands.map(rest -> join(List.of(programs), rest)), advice);
  }

  /**
   * Replaces the pipeline with advice to unpack manually, for archives in which tar or unzip might
   * not extract the right content.
   */
  Diagnosis withManualUnpacking() {
    return commands.isEmpty()
        ? this
        : new Diagnosis(layers, kind, Optional.empty(), "Unpack the archive.");
  }

  /** Adds the name that the diagnosed file has inside an archive. */
  Diagnosis withDetail(String member) {
    List<String> named = new ArrayList<>(layers);
    named.set(0, "%s (%s)".formatted(layers.getFirst(), Printable.escapeLine(member)));
    return new Diagnosis(named, kind, commands, advice);
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
