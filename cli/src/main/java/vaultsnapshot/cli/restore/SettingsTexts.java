package vaultsnapshot.cli.restore;

import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.ServerSettingsImpact;
import vaultsnapshot.recovery.snapshot.items.Autopilot;

/** The warning and the next steps for the cluster's own encryption key and autopilot settings. */
final class SettingsTexts {
  private SettingsTexts() {}

  /** The plan must say this, because the restore is what brings an exposed key back. */
  static String planWarning(RestorePlan plan) {
    return plan.impact().settingsImpact().revertsKeyRotation()
        ? "This restore reverts a key rotation. If the retired key was exposed, don't restore here, and rebuild the cluster with --new-keys instead: docs/outage/replace-keys.md"
        : "";
  }

  static List<String> steps(RestorePlan plan, CommandRenderer commands) {
    ServerSettingsImpact settings = plan.impact().settingsImpact();
    String vaultOrBao = plan.target().vaultOrBao();
    List<String> steps = new ArrayList<>();
    if (settings.revertsKeyRotation()) {
      steps.add(
          "The restore reverted a key rotation, so new writes use a retired encryption key. If that key was exposed, rebuild the cluster with --new-keys (docs/outage/replace-keys.md). Otherwise, rotate it again:"
              + commands.rootNamespaceLine(vaultOrBao, List.of("operator", "rotate")));
    }
    if (!settings.lostAutopilotSettings().isEmpty()) {
      List<String> words = new ArrayList<>(List.of("write", "sys/" + Autopilot.API_PATH));
      settings.lostAutopilotSettings().forEach((name, value) -> words.add(name + "=" + value));
      steps.add(
          "This cluster kept its own autopilot settings. After all nodes have joined, apply the snapshot's:"
              + commands.rootNamespaceLine(vaultOrBao, words));
    }
    return steps;
  }
}
