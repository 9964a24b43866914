package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.MountClient;

/** Enables a secrets engine that is in the snapshot, but missing from the running cluster. */
final class MissingEngine {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

  private final MountClient newMount;
  private final Mount oldMount;

  /** The mount's path relative to the user's namespace, which may not be the mount's namespace. */
  private final String displayPath;

  private Optional<FullPath> pathInPlan = Optional.empty();
  private boolean requestMayHaveWorked;
  private boolean hasStepSucceeded;

  MissingEngine(MountClient newMount, Mount oldMount, String displayPath) {
    this.newMount = newMount;
    this.oldMount = oldMount;
    this.displayPath = displayPath;
  }

  MountClient newMount() {
    return newMount;
  }

  /** Returns the equivalent {@code vault secrets enable} command, which the plan shows. */
  String equivalentCommand() {
    List<String> words = new ArrayList<>(List.of("vault secrets enable"));
    if (!newMount.path().equals(displayPath)) {
      words.add("-namespace=" + TerminalText.shellQuote(newMount.api().namespace()));
    }
    words.add("-path=" + TerminalText.shellQuote(mountPath()));
    Json.text(options(), "version")
        .ifPresent(number -> words.add("-version=" + TerminalText.shellQuote(number)));
    Json.wholeNumber(oldMount.tuning(), "max_lease_ttl")
        .ifPresent(seconds -> words.add("-max-lease-ttl=" + seconds + "s"));
    enabledFlags().forEach(flag -> words.add("-" + flag.replace('_', '-')));
    words.add(oldMount.type());
    return String.join(" ", words);
  }

  private String mountPath() {
    return newMount.path().replaceFirst("/$", "");
  }

  private JsonObject options() {
    return Json.objectOrEmpty(oldMount.json(), "options");
  }

  private Stream<String> enabledFlags() {
    return Stream.of("local", "seal_wrap", "external_entropy_access")
        .filter(name -> Json.bool(oldMount.json(), name).orElse(false));
  }

  WriteStep enableStep(PlannedChange change) {
    pathInPlan = Optional.of(change.path());
    return new WriteStep(
        Phase.DATA,
        newMount.api().namespace(),
        List.of(change),
        writer -> hasStepSucceeded = writer.tryWrite(this::probeAndAwaitReady));
  }

  /** Returns true if it marks the items as failed, as somebody else's engine may be at the path. */
  boolean blockRestIfNotEnabled(StepWriter writer) {
    return !hasStepSucceeded && writer.blockRestIfFailed(pathInPlan.orElseThrow());
  }

  /** Runs before and after the write. An engine that this run didn't enable is a conflict. */
  private WriteProbe.ItemState probeAndAwaitReady() throws IOException, InterruptedException {
    if (!isMounted()) {
      return new WriteProbe.NeedsWrite(this::enable);
    }
    if (!requestMayHaveWorked) {
      return WriteProbe.DRIFTED;
    }
    // A new KV v2 engine refuses all requests for a moment, so wait until it responds.
    if (newMount.isKvV2()
        && !PollTimer.REAL_TIME.pollUntil(
            READY_TIMEOUT, () -> newMount.read("config").isPresent())) {
      // Send the request once more, so that it throws with Vault's error message.
      newMount.read("config");
    }
    return WriteProbe.AS_WANTED;
  }

  /**
   * Also checks {@code sys/mounts}, because a token can be allowed to enable a mount that it may
   * not use, and the usual lookup then misses it.
   */
  private boolean isMounted() throws IOException, InterruptedException {
    return MountClient.findByPath(newMount.api(), newMount.path()).isPresent()
        || newMount.api().readOrEmpty("sys/mounts").has(newMount.path());
  }

  private void enable() throws IOException, InterruptedException {
    JsonObject body =
        Json.of(
            "type", oldMount.type(),
            "description", Json.text(oldMount.json(), "description").orElse(""),
            "options", options(),
            "config", oldMount.tuning());
    enabledFlags().forEach(flag -> body.addProperty(flag, true));
    if (!Plugin.of(oldMount).version().isEmpty()) {
      body.addProperty("plugin_version", Plugin.of(oldMount).version());
    }
    try {
      newMount.api().write("sys/mounts/" + mountPath(), body);
      requestMayHaveWorked = true;
    } catch (VaultException failure) {
      // After a transient failure, the request may still have enabled the engine. After a definite
      // refusal, any engine at this path is somebody else's.
      requestMayHaveWorked = failure.canRetry();
      throw failure;
    }
    // Wait until the mount is visible, because an OpenBao standby learns of it a moment later.
    PollTimer.REAL_TIME.pollUntil(READY_TIMEOUT, this::isMounted);
  }
}
