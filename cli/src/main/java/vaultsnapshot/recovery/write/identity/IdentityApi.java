package vaultsnapshot.recovery.write.identity;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.write.api.MountClient;

/** The API of one {@code identity/} mount. Paths are relative to the mount. */
interface IdentityApi {
  /** Reads an entity or a group, such as {@code group/name/dev} or {@code entity/id/ID}. */
  Optional<JsonObject> read(String path) throws IOException, InterruptedException;

  List<String> listEntityIds() throws IOException, InterruptedException;

  /** Writes an entity, group or alias. Errors never quote {@code sensitiveFields}. */
  void write(String path, JsonObject body, JsonObject sensitiveFields)
      throws IOException, InterruptedException;

  void delete(String path) throws IOException, InterruptedException;

  /** Sends requests to the running cluster. The task supplies a client for each request. */
  record Live(IoSupplier<MountClient> mount) implements IdentityApi {
    @Override
    public Optional<JsonObject> read(String path) throws IOException, InterruptedException {
      return mount.get().readIdentity(path);
    }

    @Override
    public List<String> listEntityIds() throws IOException, InterruptedException {
      MountClient mountClient = mount.get();
      return mountClient.api().list(mountClient.path() + "entity/id");
    }

    @Override
    public void write(String path, JsonObject body, JsonObject sensitiveFields)
        throws IOException, InterruptedException {
      MountClient mountClient = mount.get();
      mountClient.api().writeRedacting(mountClient.path() + path, body, sensitiveFields);
    }

    @Override
    public void delete(String path) throws IOException, InterruptedException {
      MountClient mountClient = mount.get();
      mountClient.api().delete(mountClient.path() + path);
    }
  }
}
