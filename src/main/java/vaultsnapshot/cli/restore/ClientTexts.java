package vaultsnapshot.cli.restore;

import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.terminal.Folding;
import vaultsnapshot.recovery.restore.Consequences;
import vaultsnapshot.recovery.snapshot.Lease;

/** What the clients need after a restore. */
final class ClientTexts {
  private static final String RESTART =
      "Finally, restart Vault's clients, such as Vault Agent and your applications, so that they log in again and get new credentials.\n";

  private ClientTexts() {}

  /** Returns whole lines about what the clients need. */
  static String clients(Optional<Consequences> known, Folding folding) {
    if (known.isEmpty()) {
      return RESTART
          + "Some can't log in by themselves: those with a single-use secret ID, and those with a token that you have created, such as a Vault that this one unseals. Give them new ones.\n";
    }
    Consequences consequences = known.get();
    List<Lease> ended = consequences.ended();
    if (consequences.isCompared()
        && ended.isEmpty()
        && consequences.rotations().due().isEmpty()
        && consequences.rotations().passwords().isEmpty()
        && consequences.secretIds().needed().isEmpty()) {
      return "";
    }
    ConsequenceTexts texts = new ConsequenceTexts(consequences, false, folding);
    List<String> createdTokens =
        ended.stream()
            .filter(lease -> lease.id().startsWith("auth/token/"))
            .map(Lease::role)
            .distinct()
            .sorted()
            .toList();
    return RESTART
        + texts.list(
            "First wait until these static roles show a new last_vault_rotation. Until then, they can hand out a wrong password:",
            consequences.rotations().due())
        + texts.list(
            "First give the clients of these roles new secret IDs, because theirs can be used up or newer than the snapshot:",
            List.copyOf(consequences.secretIds().needed()))
        + texts.list(
            "Tokens from these paths have ended, and no login replaces them. Create new ones for their clients:",
            createdTokens)
        + (consequences.mayUnsealOthers()
                && (!createdTokens.isEmpty() || !consequences.isCompared())
            ? "If this cluster unseals another Vault, check the token of that one's seal before its next restart. It may need a new one.\n"
            : "");
  }
}
