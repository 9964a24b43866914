package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.programs.drill.Rebuild.Seal;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Follows attack.md and then replace-keys.md on three nodes, with a deployed stack and the manual's
 * IAM policy. Only {@code tools/long-tests} types the commands.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class NewKeysDrillIT {
  private static final int MAX_QUORUMS = 8;
  private static final int MAX_COMMANDS = 25;

  /** OpenBao needs a plugin for AWS KMS. {@code -Dseal=AUTO} selects one seal. */
  static Stream<Seal> seals() {
    return RunbookChainsIT.product()
        .flatMap(_ -> Stream.of(Seal.values()))
        .filter(seal -> seal != Seal.SPARE_KEY || Product.chosen() == Product.VAULT)
        .filter(seal -> System.getProperty("seal", seal.name()).equals(seal.name()));
  }

  /** The pages share one test, because deploying a stack takes long. */
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("seals")
  void bothPagesShutTheIntruderOut(Seal seal) throws Exception {
    try (Rebuild rebuild = new Rebuild(Product.chosen(), seal)) {
      repelAttack(rebuild);
      replaceExposedKeys(rebuild);

      Operator operator = rebuild.outage.operator;
      operator.type(new Page(Runbooks.text(Runbooks.ATTACK)).inlineCode("vault token revoke"));
      assertThat(StolenCredentials.statusOf(operator.api())).isEqualTo(403);
    }
  }

  private static void repelAttack(Rebuild rebuild) throws Exception {
    Operator operator = rebuild.outage.operator;
    StolenCredentials stolen = new StolenCredentials(rebuild);
    rebuild.outage.takeSnapshot();
    RetiredKeys retired = rebuild.exposeKeys();
    Attack attack = new Attack(rebuild, stolen);
    int earlierQuorums = operator.unsealQuorums();

    rebuild.follow(Runbooks.ATTACK, stolen);

    System.out.println("Quorums of unseal keys: " + (operator.unsealQuorums() - earlierQuorums));
    assertThat(operator.unsealQuorums() - earlierQuorums).isLessThanOrEqualTo(MAX_QUORUMS);
    assertIntruderIsOut(rebuild, stolen, retired);
    attack.assertOnlyTheNewerKeySurvives();
  }

  private static void replaceExposedKeys(Rebuild rebuild) throws Exception {
    RetiredKeys retired = rebuild.exposeKeys();
    StolenCredentials stolen = new StolenCredentials(rebuild);
    String latestOrder = rebuild.applications.moveOn(rebuild.outage.operator.api());

    rebuild.follow(Runbooks.REPLACE_KEYS, stolen);

    assertIntruderIsOut(rebuild, stolen, retired);
    rebuild.applications.checkDecryption(rebuild.outage.operator.api(), latestOrder);
  }

  private static void assertIntruderIsOut(
      Rebuild rebuild, StolenCredentials stolen, RetiredKeys retired) throws Exception {
    rebuild.failOver();
    stolen.assertUseless();
    rebuild.applications.checkDatabase(rebuild.outage.operator.api());
    rebuild.assertBackupsAreSafeAgain(retired);
  }

  /** A loop counts as one command, and a line that only sets a variable as none. */
  @Test
  void attackNeedsFewCommandsBesidesReplacingCredentials() throws IOException {
    List<String> commands =
        new Runbooks(Set.of())
            .section(Runbooks.ATTACK).stream()
                .flatMap(String::lines)
                .filter(line -> !line.matches(" .*|done|(export )?\\w+=(?!\\$\\().*"))
                .toList();

    assertThat(commands)
        .anyMatch(command -> command.endsWith("--new-keys"))
        .hasSizeLessThanOrEqualTo(MAX_COMMANDS);
  }
}
