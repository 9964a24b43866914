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
 * @param layerDescriptions a description of each nested format, such as "a gzip file", the
 *     outermost first
 * @param kind the category of the innermost format
 * @param pipeline the commands of a shell pipeline that extracts the content; empty if there is no
 *     such pipeline
 * @param advice what the user should do if there is no pipeline
 */
record Diagnosis(
    List<String> layerDescriptions, Kind kind, Optional<List<String>> pipeline, String advice) {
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
    return new Diagnosis(
        join(List.of(layer.description), layerDescriptions), kind, pipeline, advice);
  }

  /** Returns this diagnosis with shell commands added to the start of its extraction pipeline. */
  Diagnosis withLeadingCommands(String... leadingCommands) {
    return new Diagnosis(
        layerDescriptions,
        kind,
        pipeline.map(laterCommands -> join(List.of(leadingCommands), laterCommands)),
        advice);
  }

  /**
   * Replaces the pipeline with advice to unpack manually, for archives in which tar or unzip might
   * not extract the right content.
   */
  Diagnosis withManualUnpacking() {
    return pipeline.isEmpty()
        ? this
        : new Diagnosis(layerDescriptions, kind, Optional.empty(), "Unpack the archive.");
  }

  /** Adds the name that the diagnosed file has inside an archive. */
  Diagnosis withDetail(String detail) {
    List<String> newDescriptions = new ArrayList<>(layerDescriptions);
    newDescriptions.set(
        0, "%s (%s)".formatted(layerDescriptions.getFirst(), Printable.escapeLine(detail)));
    return new Diagnosis(newDescriptions, kind, pipeline, advice);
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
