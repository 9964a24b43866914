package vaultsnapshot.cli.recover;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Option;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RequestedPath;

/** The options of {@code recover} that choose one KV secret's fields, or a version in Vault. */
final class SecretOptions {

  private static final List<String> INCOMPATIBLE_OPTIONS =
      List.of("--paths", "--exclude", "--to", "--whole", "--exact", "--old-credentials");

  @Option(
      names = "--field",
      paramLabel = "NAME",
      description =
          "Recover only this top-level field of one KV secret, and keep its other fields and metadata. Repeatable.")
  private List<String> fields = List.of();

  @Option(
      names = "--live-version",
      paramLabel = "NUMBER",
      description =
          "Recover this KV version from the running cluster. Needs no snapshot or unseal keys.")
  private Optional<Long> liveVersion = Optional.empty();

  /** Validates these options. {@code isGiven} tells whether another option was typed. */
  KvChoice toChoice(List<RequestedPath> paths, Predicate<String> isGiven)
      throws InvalidInputException {
    KvChoice choice =
        new KvChoice(
            fields,
            liveVersion.map(
                number -> new KvChoice.LiveVersion(number, /* writtenAt= */ Optional.empty())));
    if (!choice.hasFieldsOrLiveVersion()) {
      return choice;
    }
    String option = liveVersion.isPresent() ? "--live-version" : "--field";
    Optional<String> conflict = INCOMPATIBLE_OPTIONS.stream().filter(isGiven).findFirst();
    if (conflict.isPresent()) {
      throw new InvalidInputException(
          "%s can't be combined with %s, because it edits one KV secret in place"
              .formatted(option, conflict.get()));
    }
    if (paths.size() > 1
        || paths.getFirst().isPrefix()
        || paths.getFirst().path().matches("(?s)(auth|sys|identity)/.*")) {
      throw new InvalidInputException(
          option + " needs the path of one KV secret, without a trailing slash");
    }
    if (fields.contains("")) {
      throw new InvalidInputException("--field needs the name of a field, such as username");
    }
    if (liveVersion.isPresent() && liveVersion.get() < 1) {
      throw new InvalidInputException("--live-version needs a version number of 1 or more");
    }
    if (liveVersion.isPresent()
        && (isGiven.test("--snapshot") || isGiven.test("--secret-version"))) {
      throw new InvalidInputException(
          "--live-version can't be combined with --snapshot or --secret-version, because it reads no snapshot");
    }
    return choice;
  }
}
