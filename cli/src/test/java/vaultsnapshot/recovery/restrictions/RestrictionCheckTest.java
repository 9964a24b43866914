package vaultsnapshot.recovery.restrictions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** {@link AccessSetup} explains the first two columns. */
final class RestrictionCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # The snapshot | changes since | recreated | what holds it back
          user u hr no-pay | delete u no-pay | u | no-pay
          user u no-pay | delete u no-pay | u | ''
          policy p +app/* -app/admin; user u p hr | delete u p | u | ''
          policy p -sys/*; user u p | delete u p | u | p
          # A granting policy counts with its old and its current text.
          user u hr no-pay | delete u no-pay hr | u | no-pay
          user u hr no-pay | delete u no-pay; policy hr +app/* | u | no-pay
          policy p +app/*; user u p no-pay | delete u no-pay; policy p +hr/* | u | no-pay
          policy p +app/*; user u p no-pay | delete u no-pay; policy p damaged | u | no-pay
          # A login brings what its aliases and mappings lead to, but not another login's policies.
          user u no-pay; entity e as:userpass/u in:g; group g hr | delete u no-pay | u | no-pay
          user u no-pay | delete u no-pay; entity e as:userpass/u hr | u | no-pay
          user u no-pay; user v hr; entity e as:userpass/v hr | delete u no-pay | u | ''
          role r no-pay; group g as:jwt/staff hr | delete r no-pay | r | no-pay
          role r no-pay; group g as:jwt/staff hr | delete r g no-pay | r | no-pay
          role r no-pay | delete r no-pay; group g as:jwt/staff hr | r | no-pay
          role r no-pay; role s hr; group g as:ldap/staff hr | delete r no-pay | r | ''
          mapping m no-pay; mapping n hr | delete m no-pay | m | no-pay
          role r no-pay; role s hr | delete r s no-pay | jwt | ''
          role r no-pay hr; role s hr | delete r s no-pay | jwt | no-pay
          mapping m no-pay; mapping n hr | delete m n no-pay | ldap | no-pay
          # An entity with a new ID brings its groups' policies, and a group its ancestors'.
          entity e no-pay in:g; group g hr | delete e no-pay | e | no-pay
          entity e no-pay as:userpass/u; user u hr | delete e no-pay | e | ''
          group g in:top; group top hr; entity e in:g no-pay | delete g no-pay | g | no-pay
          group g in:top; group top; entity e in:g no-pay | delete g no-pay; group top hr | g | no-pay
          group g; entity e in:g no-pay hr | delete g no-pay | g | ''
          policy p -sys/*; group g hr; entity e in:g as:userpass/u; user u p | delete g u p | g | ''
          # Both also bring the templates that they fill in, from any policy.
          policy p +hr/{{identity.entity.name}}; entity e no-pay as:jwt/e; role r p | delete e no-pay | e | no-pay
          policy p +hr/{{identity.groups.names.g.id}}; group g; entity e in:g no-pay | delete e no-pay | e | no-pay
          group g; entity e in:g no-pay | delete g no-pay; policy p +hr/{{identity.groups.names.g.id}} | g | no-pay
          policy p +*; group g; entity e in:g no-pay | delete g no-pay | g | ''
          policy p damaged; group g; entity e in:g no-pay | delete g no-pay | g | no-pay
          policy p +hr/{{identity.groups.names.g.id}}; group g; entity e in:g p no-pay | delete g no-pay | g | no-pay
          policy p +hr/{{identity.entity.name}}; group g; entity e in:g p no-pay | delete g no-pay | g | ''
          policy p +hr/{{identity.groups.names.g.id}}; group g; entity e in:g no-pay | delete g no-pay | g | no-pay
          policy p +app/{{identity.groups.names.g.id}}; group g; entity e in:g no-pay | delete g no-pay | g | ''
          # A missing link counts only for the denials that matter.
          policy p +app/* -app/admin; group old p; group g hr; entity e in:g in:old | delete g old p | g | ''
          policy p -app/*; group a p; group b no-pay; group g hr; entity e in:g in:a in:b | delete g a b | g | b
          # MFA and disabled entities count whatever the item grants.
          user u; mfa m userpass | delete u m | u | m --exact
          user u; entity e as:userpass/u disabled | delete u e | u | e
          """)
  void denyRuleCountsOnlyIfItOverlapsAGrant(
      String snapshot, String changes, String recreated, String expected)
      throws IOException, InterruptedException {
    assertThat(check(snapshot, changes, recreated)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # The snapshot | changes since | recreated | the remedy
          user u hr; entity e as:userpass/u no-pay | delete u; entity e no-pay | u | e --overwrite
          user u hr; entity e as:userpass/u no-pay | delete u; entity e copy | u | e --exact --overwrite
          group g hr; mfa m g | delete g | g | m --exact
          group g hr no-pay; mfa m g | delete g no-pay | g | no-pay --exact
          policy p +app/* -hr/pay; user u hr p | delete u p | u | p grants:p
          policy p +app/* -hr/pay; user u hr; entity e as:userpass/u p | delete u e | u | e
          # A write that takes access away is made anyway.
          group g no-pay; mfa m g | delete g | g | written, m --exact --overwrite
          group g no-pay; mfa m g | delete g no-pay | g | m --exact
          entity e disabled hr no-pay | delete e no-pay | e | written, no-pay
          """)
  void remedyNamesWhatIsMissingAndTheOptionsThatRecoverIt(
      String snapshot, String changes, String recreated, String expected)
      throws IOException, InterruptedException {
    assertThat(check(snapshot, changes, recreated)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "'', secret/*, '', secret/hr/pay, true",
    "'', secret/+/pay, '', secret/hr/menu, true",
    "'', secret/{{identity.entity.name}}/a, '', secret/hr, true",
    "'', secret\\u002fhr, '', secret/hr, true",
    "'', secret/hr, '', secret/hr/, true",
    "'', secret/hr/*, '', secret/app/*, false",
    "'', team/secret/*, team, secret/hr, true",
    "'', secret/*, team, *, false"
  })
  void patternsOverlapIfOneStartsTheOther(
      String namespace, String path, String otherNamespace, String otherPath, boolean expected) {
    PathPattern one = PathPattern.allIn(namespace, List.of(path)).getFirst();
    PathPattern other = PathPattern.allIn(otherNamespace, List.of(otherPath)).getFirst();

    assertThat(List.of(one.overlaps(other), other.overlaps(one))).containsOnly(expected);
  }

  private static String check(String snapshot, String changes, String recreated)
      throws IOException, InterruptedException {
    AccessSetup before = AccessSetup.of(snapshot);
    AccessSetup now = before.after(changes);
    SnapshotMounts mounts = before.snapshot();
    return new RestrictionCheck(mounts, CurrentRestrictions.in(now.snapshot()), Set.of())
        .run(before.recreating(recreated, now, mounts)).stream()
            .map(RestrictionCheckTest::describe)
            .collect(Collectors.joining("; "));
  }

  private static String describe(RestrictionCheck.Finding finding) {
    Stream<String> values =
        finding.problem().values().stream()
            .map(value ->
                value.contains("/")
                    ? "grants:" + AccessSetup.nameOf(new FullPath(value))
                    : "--" + value);
    return Stream.concat(finding.problem().paths().stream().map(AccessSetup::nameOf), values)
        .collect(Collectors.joining(" ", finding.removesAccess() ? "written, " : "", ""));
  }
}
