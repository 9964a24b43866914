package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.recovery.snapshot.Mount;

/**
 * An engine or login method that was moved since the snapshot.
 *
 * @param from its path now
 */
public record MovedMount(DataApi api, Mount mount, String from) implements ApiItems {
  private static final Duration MOVE_LIMIT = Duration.ofMinutes(2);

  /** Returns it if the token can see it at another path. */
  public static Optional<MovedMount> find(DataApi api, Mount mount)
      throws IOException, InterruptedException {
    return pathOf(api, mount)
        .filter(path -> !path.equals(mount.path()))
        .map(path -> new MovedMount(api, mount, path));
  }

  private static Optional<String> pathOf(DataApi api, Mount mount)
      throws IOException, InterruptedException {
    JsonObject all =
        Task.unlessRefused(
                () -> api.read(mount.isLogin() ? "sys/auth" : "sys/mounts").orElse(Json.of()))
            .orElse(Json.of());
    return all.keySet().stream()
        .filter(path ->
            Json.text(Json.objectOrEmpty(all, path), "uuid").equals(Optional.of(mount.uuid())))
        .map(path -> (mount.isLogin() ? "auth/" : "") + path)
        .findFirst();
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    receiver.accept(new Item(mount.path(), _ -> compare(), _ -> moveBack()));
  }

  /** The other items go to the path that it has now. */
  @Override
  public int rank(Selection selection) {
    return Integer.MAX_VALUE;
  }

  private Difference compare() throws IOException, InterruptedException {
    return isBack()
        ? Difference.SAME
        : new Difference(
            Difference.State.LOSES_VALUE,
            0,
            List.of("move it back from %s, which revokes its leases and tokens".formatted(from)),
            List.of("what was changed inside it (for that, recover it again afterwards)"));
  }

  private boolean isBack() throws IOException, InterruptedException {
    return pathOf(api, mount).equals(Optional.of(mount.path()));
  }

  private void moveBack() throws IOException, InterruptedException {
    api.write("sys/remount", Json.of("from", from, "to", mount.path()));
    Polling.REAL_TIME.until(MOVE_LIMIT, this::isBack);
  }
}
