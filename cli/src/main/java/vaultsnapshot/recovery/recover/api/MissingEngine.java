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
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.cluster.PollingClock;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMount;

/** Enables a secrets engine that is in the snapshot, but missing from the running cluster. */
final class MissingEngine {
  private static final Duration UPGRADE_LIMIT = Duration.ofSeconds(30);

  private final LiveMount live;
  private final Mount stored;
  private final String shownPath;
  private Optional<FullPath> listedAt = Optional.empty();
  private boolean isRequested;
  private boolean isEnabled;

  /**
   * Describes the engine to enable.
   *
   * @param live the mount to create in the running cluster, with its type and options from the
   *     snapshot
   * @param shownPath the new mount's path, relative to the user's namespace
   */
  MissingEngine(LiveMount live, Mount stored, String shownPath) {
    this.live = live;
    this.stored = stored;
    this.shownPath = shownPath;
  }

  LiveMount live() {
    return live;
  }

  /** Returns the equivalent {@code vault secrets enable} command, which the plan shows. */
  String command() {
    List<String> words = new ArrayList<>(List.of("vault secrets enable"));
    if (!live.path().equals(shownPath)) {
      words.add("-namespace=" + Printable.shellWord(live.api().namespace()));
    }
    words.add("-path=" + Printable.shellWord(mountPath()));
    Json.text(options(), "version")
        .ifPresent(number -> words.add("-version=" + Printable.shellWord(number)));
    Json.wholeNumber(stored.settings(), "max_lease_ttl")
        .ifPresent(seconds -> words.add("-max-lease-ttl=" + seconds + "s"));
    flags().forEach(flag -> words.add("-" + flag.replace('_', '-')));
    words.add(stored.type());
    return String.join(" ", words);
  }

  private String mountPath() {
    return live.path().replaceFirst("/$", "");
  }

  private JsonObject options() {
    return Json.objectOrEmpty(stored.tableEntry(), "options");
  }

  private Stream<String> flags() {
    return Stream.of("local", "seal_wrap", "external_entropy_access")
        .filter(name -> Json.flag(stored.tableEntry(), name).orElse(false));
  }

  WriteStep step(PlannedChange change) {
    listedAt = Optional.of(change.path());
    return new WriteStep(
        Phase.DATA,
        live.api().namespace(),
        List.of(change),
        writer -> isEnabled = writer.attempt(this::read));
  }

  /**
   * Returns whether this run failed to enable the engine, and if so, marks the step's remaining
   * items as failed. They mustn't be written, because somebody else's engine may be at that path.
   */
  boolean failItemsIfNotEnabled(StepWriter writer) {
    return !isEnabled && writer.failRestIfBlockedBy(listedAt.orElseThrow());
  }

  private Probe.ItemState read() throws IOException, InterruptedException {
    if (!isMounted()) {
      return new Probe.Pending(this::enable);
    }
    if (!isRequested) {
      return Probe.CHANGED;
    }
    // A new KV v2 engine refuses all requests for a moment, so wait until it responds.
    if (live.isVersioned()
        && !PollingClock.REAL_TIME.pollUntil(
            UPGRADE_LIMIT, () -> live.read("config").isPresent())) {
      // The engine still isn't ready. Send the request once more, so that it throws with Vault's
      // error message.
      live.read("config");
    }
    return Probe.DONE;
  }

  /**
   * Returns whether the running cluster has a mount at the engine's path. It also checks {@code
   * sys/mounts}, because a token can be allowed to enable a mount that it may not use, and the
   * usual lookup then misses it.
   */
  private boolean isMounted() throws IOException, InterruptedException {
    return LiveMount.find(live.api(), live.path()).isPresent()
        || live.api().readIfAllowed("sys/mounts").has(live.path());
  }

  /** Enables the engine with its stored type, options and settings. */
  private void enable() throws IOException, InterruptedException {
    JsonObject body =
        Json.of(
            "type", stored.type(),
            "description", Json.text(stored.tableEntry(), "description").orElse(""),
            "options", options(),
            "config", stored.settings());
    flags().forEach(flag -> body.addProperty(flag, true));
    if (!Plugin.of(stored).version().isEmpty()) {
      body.addProperty("plugin_version", Plugin.of(stored).version());
    }
    try {
      live.api().write("sys/mounts/" + mountPath(), body);
      isRequested = true;
    } catch (VaultException failure) {
      // After a transient failure, the request may still have enabled the engine. After a definite
      // refusal, any engine at this path is somebody else's.
      isRequested = failure.canRetry();
      throw failure;
    }
    // Wait until the mount is visible, because an OpenBao standby learns of it a moment later.
    PollingClock.REAL_TIME.pollUntil(UPGRADE_LIMIT, this::isMounted);
  }
}
