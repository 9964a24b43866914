package vaultsnapshot.lambda.audit;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The problems that the last audit reported.
 *
 * @param legacyTexts the problems of a record from a release up to 0.10, which stored only their
 *     texts; otherwise empty
 */
record KnownProblems(Map<String, List<CodedProblem>> bySubject, Set<String> legacyTexts) {
  static final KnownProblems NONE = new KnownProblems(Map.of(), Set.of());

  static KnownProblems of(AuditRecord record) {
    if (record.codedProblems().isEmpty()) {
      return new KnownProblems(Map.of(), Set.copyOf(record.problems()));
    }
    return new KnownProblems(
        record.codedProblems().stream().collect(Collectors.groupingBy(CodedProblem::subject)),
        Set.of());
  }

  boolean contains(String text, CodedProblem codedProblem) {
    return legacyTexts.contains(text)
        || bySubject.getOrDefault(codedProblem.subject(), List.of()).stream()
            .anyMatch(knownProblem -> knownProblem.covers(codedProblem));
  }
}
