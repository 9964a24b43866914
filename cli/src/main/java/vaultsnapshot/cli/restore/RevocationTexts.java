package vaultsnapshot.cli.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.restore.AccessAfterRestore;
import vaultsnapshot.recovery.restore.consequences.LeaseChanges;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.leases.Lease;

/** The next steps that revoke tokens that shouldn't be valid after a restore. */
record RevocationTexts(TargetCluster target, CommandRenderer renderer) {
  /** A small screen doesn't lower this limit, because no later run can list the tokens again. */
  private static final int MAX_COMMANDS = 10;

  /**
   * Returns the steps for revoked tokens that are valid again. A step that doesn't apply is an
   * empty string.
   *
   * @param changes empty if the snapshot wasn't compared with the cluster's previous data
   */
  List<String> revivedTokenSteps(Optional<LeaseChanges> changes, ListLimit listLimit) {
    return changes
        .map(leaseChanges ->
            List.of(
                revivedRootTokensStep(leaseChanges.revivedRootTokens()),
                revivedLeasedTokensStep(leaseChanges.revivedTokens(), listLimit)))
        .orElse(
            List.of(
                "Revoke any tokens and secret IDs that you revoked after the snapshot was taken, because they are valid again."));
  }

  private String revivedRootTokensStep(List<RootTokens.Token> tokens) {
    return tokens.isEmpty()
        ? ""
        : "These revoked root tokens are valid again. Once you have another way to log in, revoke them. This also revokes their child tokens."
            + tokens.stream()
                .map(token -> revokeRootTokenLines(token, ""))
                .collect(Collectors.joining());
  }

  private String revivedLeasedTokensStep(List<Lease> tokens, ListLimit listLimit) {
    if (tokens.isEmpty()) {
      return "";
    }
    if (listLimit.showsAll() || tokens.size() <= MAX_COMMANDS) {
      return "These tokens were revoked, used up or lost in an earlier restore, and are valid again. Revoke those that must stay invalid, along with their child tokens and leases:"
          + tokens.stream().map(this::revokeLeaseCommand).collect(Collectors.joining());
    }
    return "%d revoked or used-up tokens are valid again. If you saved their lease IDs with --list-all, run '%s lease revoke -sync ID' for each. Otherwise, 'lease revoke -sync -prefix PATH' revokes all tokens from a login path, including those in use. The paths are: %s"
        .formatted(
            tokens.size(),
            target.vaultOrBao(),
            ShellText.quoteAndJoin(
                tokens.stream().map(Lease::issuingPath).distinct().sorted().toList()));
  }

  private String revokeLeaseCommand(Lease lease) {
    List<String> words = new ArrayList<>(List.of("lease", "revoke", "-sync"));
    if (!lease.namespace().isEmpty()) {
      words.add("-namespace=" + lease.namespace());
    }
    words.add(lease.id());
    return renderer.rootNamespaceLine(target.vaultOrBao(), words);
  }

  /**
   * Returns the commands that revoke the root tokens that the restore kept from the cluster's
   * previous data. They aren't revoked automatically, because only the user knows whether such a
   * token belongs to this cluster or came from an earlier restore of another cluster's snapshot.
   */
  String carriedOverTokensStep(AccessAfterRestore access) {
    List<RootTokens.Token> tokens = access.carriedOverRootTokens();
    boolean isOnlyInitialToken =
        target.contents().hasOnlyDefaults() && tokens.stream().allMatch(access::isOperatorToken);
    if (tokens.isEmpty() || isOnlyInitialToken) {
      return "";
    }
    // Each command sets VAULT_ADDR, because the accessor also works in the token's source cluster.
    return "These root tokens aren't in the snapshot, but were carried over and can read the restored data. After an attack, revoke all but your own. If you restored another cluster's snapshot here earlier, some belong to that cluster. Identify those by their creation times, and revoke them. This also revokes their child tokens."
        + tokens.stream()
            .map(token ->
                revokeRootTokenLines(
                    token,
                    access.isOperatorToken(token)
                        ? " (your current token: keep it unless you have another way to log in)"
                        : ""))
            .collect(Collectors.joining());
  }

  private String revokeRootTokenLines(RootTokens.Token token, String remark) {
    // A rendered command starts with a line break and an indent, which strip() removes.
    return "\n  Created %s%s:\n    %s"
        .formatted(
            token.createdAt(),
            remark,
            renderer
                .rootNamespaceLine(
                    target.vaultOrBao(), List.of("token", "revoke", "-accessor", token.accessor()))
                .strip());
  }
}
