package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.edit.Plugin;
import vaultsnapshot.recovery.write.api.LiveEngine;

/**
 * A secrets engine of a snapshot that the live cluster no longer has.
 *
 * @param live where to enable it again, with the description from the snapshot
 * @param shownPath that path as the user types it
 */
public record MissingEngine(LiveEngine live, Mount stored, String shownPath) {
  private static final Duration UPGRADE_LIMIT = Duration.ofSeconds(30);

  /** Returns the command that enables it. */
  public String command() {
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
    return Json.objectOrEmpty(stored.description(), "options");
  }

  private Stream<String> flags() {
    return Stream.of("local", "seal_wrap", "external_entropy_access")
        .filter(name -> Json.flag(stored.description(), name).orElse(false));
  }

  /** Enables it with its stored type, options and settings, and waits until it can be used. */
  public void enable() throws IOException, InterruptedException {
    JsonObject body =
        Json.of(
            "type", stored.type(),
            "description", Json.text(stored.description(), "description").orElse(""),
            "options", options(),
            "config", stored.settings());
    flags().forEach(flag -> body.addProperty(flag, true));
    if (!Plugin.of(stored).version().isEmpty()) {
      body.addProperty("plugin_version", Plugin.of(stored).version());
    }
    live.api().write("sys/mounts/" + mountPath(), body);
    // A standby of OpenBao learns of it a moment later.
    Polling.REAL_TIME.until(
        UPGRADE_LIMIT, () -> LiveEngine.find(live.api(), live.path()).isPresent());
    // A new KV v2 engine refuses all requests for a moment.
    if (live.isVersioned()
        && !Polling.REAL_TIME.until(UPGRADE_LIMIT, () -> live.read("config").isPresent())) {
      // This request fails with Vault's reason.
      live.read("config");
    }
  }
}
