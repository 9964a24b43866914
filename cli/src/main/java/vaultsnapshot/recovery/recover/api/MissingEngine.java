package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMount;

/** Enables a secrets engine that is in the snapshot, but missing from the running cluster. */
final class MissingEngine {
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

  private final LiveMount liveMount;
  private final Mount storedMount;

  /** The mount's path relative to the user's namespace, which may not be the mount's namespace. */
  private final String shownPath;

  private Optional<FullPath> pathInPlan = Optional.empty();
  private boolean mayHaveEnabled;
  private boolean isEnabled;

  MissingEngine(LiveMount liveMount, Mount storedMount, String shownPath) {
    this.liveMount = liveMount;
    this.storedMount = storedMount;
    this.shownPath = shownPath;
  }

  LiveMount liveMount() {
    return liveMount;
  }

  /** Returns the equivalent {@code vault secrets enable} command, which the plan shows. */
  String equivalentCommand() {
    List<String> words = new ArrayList<>(List.of("vault secrets enable"));
    if (!liveMount.path().equals(shownPath)) {
      words.add("-namespace=" + Printable.shellWord(liveMount.api().namespace()));
    }
    words.add("-path=" + Printable.shellWord(mountPath()));
    Json.text(options(), "version")
        .ifPresent(number -> words.add("-version=" + Printable.shellWord(number)));
    Json.wholeNumber(storedMount.settings(), "max_lease_ttl")
        .ifPresent(seconds -> words.add("-max-lease-ttl=" + seconds + "s"));
    enabledFlags().forEach(flag -> words.add("-" + flag.replace('_', '-')));
    words.add(storedMount.type());
    return String.join(" ", words);
  }

  private String mountPath() {
    return liveMount.path().replaceFirst("/$", "");
  }

  private JsonObject options() {
    return Json.objectOrEmpty(storedMount.tableEntry(), "options");
  }

  private Stream<String> enabledFlags() {
    return Stream.of("local", "seal_wrap", "external_entropy_access")
        .filter(name -> Json.flag(storedMount.tableEntry(), name).orElse(false));
  }

  WriteStep createStep(PlannedChange change) {
    pathInPlan = Optional.of(change.path());
    return new WriteStep(
        Phase.DATA,
        liveMount.api().namespace(),
        List.of(change),
        writer -> isEnabled = writer.tryWrite(this::readState));
  }

  /**
   * Returns whether this run failed to enable the engine, and if so, marks the step's remaining
   * items as failed. They mustn't be written, because somebody else's engine may be at that path.
   */
  boolean failItemsIfNotEnabled(StepWriter writer) {
    return !isEnabled && writer.failRestIfBlockedBy(pathInPlan.orElseThrow());
  }

  /** Runs before and after the write. An engine that this run didn't enable is a conflict. */
  private WriteProbe.ItemState readState() throws IOException, InterruptedException {
    if (!isMounted()) {
      return new WriteProbe.Pending(this::enable);
    }
    if (!mayHaveEnabled) {
      return WriteProbe.CHANGED;
    }
    // A new KV v2 engine refuses all requests for a moment, so wait until it responds.
    if (liveMount.isVersioned()
        && !PollingClock.REAL_TIME.pollUntil(
            READY_TIMEOUT, () -> liveMount.read("config").isPresent())) {
      // Send the request once more, so that it throws with Vault's error message.
      liveMount.read("config");
    }
    return WriteProbe.DONE;
  }

  /**
   * Returns whether the running cluster has a mount at the engine's path. It also checks {@code
   * sys/mounts}, because a token can be allowed to enable a mount that it may not use, and the
   * usual lookup then misses it.
   */
  private boolean isMounted() throws IOException, InterruptedException {
    return LiveMount.find(liveMount.api(), liveMount.path()).isPresent()
        || liveMount.api().readIfAllowed("sys/mounts").has(liveMount.path());
  }

  private void enable() throws IOException, InterruptedException {
    JsonObject body =
        Json.of(
            "type", storedMount.type(),
            "description", Json.text(storedMount.tableEntry(), "description").orElse(""),
            "options", options(),
            "config", storedMount.settings());
    enabledFlags().forEach(flag -> body.addProperty(flag, true));
    if (!Plugin.of(storedMount).version().isEmpty()) {
      body.addProperty("plugin_version", Plugin.of(storedMount).version());
    }
    try {
      liveMount.api().write("sys/mounts/" + mountPath(), body);
      mayHaveEnabled = true;
    } catch (VaultException failure) {
      // After a transient failure, the request may still have enabled the engine. After a definite
      // refusal, any engine at this path is somebody else's.
      mayHaveEnabled = failure.canRetry();
      throw failure;
    }
    // Wait until the mount is visible, because an OpenBao standby learns of it a moment later.
    PollingClock.REAL_TIME.pollUntil(READY_TIMEOUT, this::isMounted);
  }
}
