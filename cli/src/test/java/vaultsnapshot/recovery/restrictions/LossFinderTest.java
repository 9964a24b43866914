package vaultsnapshot.recovery.restrictions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** {@link AccessSetup} explains the first two columns. The run recreates the first named item. */
final class LossFinderTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # The snapshot | changes since | recreated | accepted losses | what is missing
          user u no-pay | delete u no-pay | u | '' | no-pay DELETED
          user u no-pay | delete u no-pay | u no-pay | '' | ''
          user u no-pay | delete u no-pay | u | no-pay | ''
          user u hr | delete u hr | u | '' | ''
          user u; mfa m userpass | delete u m | u | '' | m DELETED_MFA_PART
          user u; mfa m jwt | delete u m | u | '' | ''
          # An edit may be intended.
          user u no-pay | delete u; policy no-pay +hr/pay | u | '' | ''
          user u; entity e as:userpass/u in:g; group g no-pay | delete u; entity e as:userpass/u | u | '' | ''
          # An entity or group counts only if it leads to a restriction.
          user u; entity e as:userpass/u hr | delete u e | u | '' | ''
          user u; entity e as:userpass/u disabled | delete u e | u | '' | e DELETED
          user u; entity e as:userpass/u no-pay | delete u; entity e no-pay | u | '' | e UNLINKED
          user u; entity e as:userpass/u no-pay | delete u; entity e no-pay copy | u | '' | e REPLACED
          user u; entity e as:userpass/u no-pay | delete u; entity e as:userpass/u no-pay copy | u | '' | ''
          user u; entity e as:userpass/u; mfa m e | delete u e | u | '' | e DELETED_MFA_PART
          user u; entity e as:userpass/u; mfa m e | delete u; entity e as:userpass/u copy | u | '' | e REPLACED
          user u; entity e as:userpass/u no-pay | delete u e no-pay | u | e | ''
          entity e in:g; group g in:top; group top no-pay | delete e g top no-pay | e | '' | g DELETED, no-pay DELETED, top DELETED
          entity e in:g; group g in:top; group top no-pay | delete e g top no-pay | e | top | ''
          entity e in:g; group g no-pay | delete e no-pay | e | g | no-pay DELETED
          entity e in:a; group a in:b; group b in:a no-pay | delete e no-pay | e | '' | no-pay DELETED
          # An entity answers for its logins, and a group for its members.
          user u no-pay; entity e as:userpass/u | delete e no-pay | e | '' | no-pay DELETED
          group g; group sub in:g; entity e in:sub no-pay | delete g no-pay | g | '' | no-pay DELETED
          group g; entity e in:g in:other; group other no-pay | delete g other | g | '' | other DELETED
          group g; entity e in:g as:userpass/u; user u no-pay | delete g u no-pay | g | '' | no-pay DELETED
          group g; entity e in:g no-pay | delete g e no-pay | g | '' | ''
          group g; entity e in:g no-pay | delete g no-pay; entity e in:g | g | '' | ''
          """)
  void findsWhatWillBeMissing(
      String snapshot, String changes, String recreated, String accepted, String expected)
      throws IOException, InterruptedException {
    AccessSetup before = AccessSetup.of(snapshot);
    AccessSetup now = before.after(changes);
    SnapshotMounts mounts = before.snapshot();
    StoredRestrictions stored = new StoredRestrictions(mounts);
    LossFinder finder =
        new LossFinder(
            stored,
            new RestrictionFinder(stored, before.pathsOf(accepted)),
            new ClusterAfterRun(
                CurrentRestrictions.in(now.snapshot()), before.recreating(recreated, now, mounts)));
    String name = AccessSetup.wordsOf(recreated).getFirst();
    FullPath path = before.pathOf(name);
    Optional<NamespacedMount> authMethod = stored.findAuthMethodOf(path);

    List<Loss> losses =
        authMethod.isPresent()
            ? finder.ofLogin(stored.loginsByPath(authMethod.get()).get(path))
            : finder.ofEntityOrGroup("", before.identity(name));

    assertThat(
            losses.stream()
                .map(loss -> AccessSetup.nameOf(loss.path()) + " " + loss.kind())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", ")))
        .isEqualTo(expected);
  }
}
