package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.options.YesOption;
import vaultsnapshot.cli.restore.StageTexts;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.PauseState;

/** Ends a pause that no command ends any more. */
@Command(
    name = "end-pause",
    mixinStandardHelpOptions = true,
    header = "Let clients in again after a killed 'recover' or 'undo'.",
    footer = {"  vault-snapshot end-pause", "  vault-snapshot end-pause --yes"},
    description =
        "The command shows who paused the clients and when. After you confirm, it sets the cluster's rate limits back. You need VAULT_ADDR and an administrator's token.")
public final class EndPauseCommand implements Callable<Integer> {
  private final CommandContext context;

  @Mixin private final YesOption yes = new YesOption();

  public EndPauseCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (VaultClient vault = ClusterLogin.connect(context)) {
      DataApi api = ClusterLogin.logIn(context, vault).data("");
      Optional<ClientPause> pause = ClientPause.find(api);
      if (pause.isEmpty()) {
        context.print(
            "The cluster at %s has no pause. If only one node answers 429, restart that node."
                .formatted(api.node()));
        return ExitCode.SUCCESS;
      }
      context.print(
          "A 'recover' that %s began at %s hasn't ended its pause of %s. If that command still runs, let it finish."
              .formatted(pause.get().by(), pause.get().since(), api.node()));
      if (!yes.confirms(context, "End the pause?")) {
        context.print("Nothing was changed. The clients may still be paused.");
        return ExitCode.FAILED;
      }
      PauseState state = PauseState.afterEnding(pause.get(), api);
      boolean openBao = api.isOpenBao();
      context.print(StageTexts.state(state, openBao ? "bao" : "vault"));
      context.print(
          "To see whether the data is back, run that 'recover' again."
              + (openBao
                  ? " If it is, restart and unseal each standby, or they may lack it."
                  : ""));
      return state.mayBePaused() ? ExitCode.FAILED : ExitCode.SUCCESS;
    }
  }
}
