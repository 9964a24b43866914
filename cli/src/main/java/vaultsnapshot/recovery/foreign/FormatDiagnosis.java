package vaultsnapshot.recovery.foreign;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.foreign.FileFormat.Kind;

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
record FormatDiagnosis(
    List<String> layerDescriptions, Kind kind, Optional<List<String>> pipeline, String advice) {
  static final FormatDiagnosis SNAPSHOT =
      new FormatDiagnosis(
          List.of(FileFormat.SNAPSHOT.description), Kind.SNAPSHOT, Optional.of(List.of()), "");

  /** Diagnoses a format that is recognized, but isn't unpacked to inspect its content. */
  static FormatDiagnosis of(FileFormat format) {
    return new FormatDiagnosis(
        List.of(format.description),
        format.kind,
        format.decodeCommand.isEmpty()
            ? Optional.empty()
            : Optional.of(List.of(format.decodeCommand)),
        format.advice);
  }

  static FormatDiagnosis ofAdvice(String description, Kind kind, String advice) {
    return new FormatDiagnosis(List.of(description), kind, Optional.empty(), advice);
  }

  /** Describes one more outer layer. Add its command with {@link #prependCommands}. */
  FormatDiagnosis withOuterLayer(FileFormat layer) {
    return new FormatDiagnosis(
        join(List.of(layer.description), layerDescriptions), kind, pipeline, advice);
  }

  FormatDiagnosis prependCommands(String... commands) {
    return new FormatDiagnosis(
        layerDescriptions, kind, pipeline.map(rest -> join(List.of(commands), rest)), advice);
  }

  /** Drops the pipeline of an archive from which tar or unzip might extract the wrong content. */
  FormatDiagnosis withManualUnpacking() {
    return pipeline.isEmpty()
        ? this
        : new FormatDiagnosis(layerDescriptions, kind, Optional.empty(), "Unpack the archive.");
  }

  /** Appends a detail in parentheses to the outermost description, such as a member's name. */
  FormatDiagnosis withDetail(String detail) {
    List<String> newLayers = new ArrayList<>(layerDescriptions);
    newLayers.set(
        0, "%s (%s)".formatted(layerDescriptions.getFirst(), TerminalText.escapeLine(detail)));
    return new FormatDiagnosis(newLayers, kind, pipeline, advice);
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
