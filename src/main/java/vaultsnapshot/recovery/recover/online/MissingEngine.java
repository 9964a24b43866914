package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.snapshot.Mount;

/**
 * A secrets engine of a snapshot that the live cluster no longer has.
 *
 * @param path where to enable it again, with a slash at its end
 * @param shownPath the same with the namespace that the user has typed before it
 */
public record MissingEngine(DataApi api, Mount engine, String path, String shownPath) {
  private static final Duration UPGRADE_LIMIT = Duration.ofSeconds(30);

  /** Returns the command that enables it. */
  public String command() {
    List<String> options = new ArrayList<>();
    if (!path.equals(shownPath)) {
      options.add("-namespace=" + Printable.shellWord(api.namespace()));
    }
    options.add("-path=" + Printable.shellWord(path.replaceFirst("/$", "")));
    version().ifPresent(number -> options.add("-version=" + number));
    Json.wholeNumber(engine.settings(), "max_lease_ttl")
        .ifPresent(seconds -> options.add("-max-lease-ttl=" + seconds + "s"));
    flags().forEach(flag -> options.add("-" + flag.replace('_', '-')));
    return "vault secrets enable " + String.join(" ", options) + " " + engine.type();
  }

  private Stream<String> flags() {
    return Stream.of("local", "seal_wrap", "external_entropy_access")
        .filter(name -> Json.flag(engine.description(), name).orElse(false));
  }

  private Optional<String> version() {
    return switch (engine.kind()) {
      case Mount.KV_V1 -> Optional.of("1");
      case Mount.KV_V2 -> Optional.of("2");
      default -> Optional.empty();
    };
  }

  /** Enables it with its old settings, and waits until it can be used. */
  public void enable() throws IOException, InterruptedException {
    JsonObject body =
        Json.of(
            "type", engine.type(),
            "description", Json.text(engine.description(), "description").orElse(""),
            "options", Json.of("version", version()),
            "config", engine.settings());
    flags().forEach(flag -> body.addProperty(flag, true));
    api.write("sys/mounts/" + path.replaceFirst("/$", ""), body);
    // A standby of OpenBao learns of it a moment later.
    Polling.REAL_TIME.until(UPGRADE_LIMIT, () -> LiveEngine.find(api, path).isPresent());
    if (version().equals(Optional.of("2"))) {
      awaitUpgrade();
    }
  }

  /** A new KV v2 engine refuses all requests for a moment. */
  private void awaitUpgrade() throws IOException, InterruptedException {
    if (!Polling.REAL_TIME.until(UPGRADE_LIMIT, () -> api.read(path + "config").isPresent())) {
      // This request fails with Vault's reason.
      api.read(path + "config");
    }
  }
}
