package vaultsnapshot.recovery.recover.online;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;

/** The kinds of items below {@code sys/}. */
record SystemItems(List<ApiItems> kinds) implements ApiItems {
  /** Reads only the kinds that the selection can contain. */
  static SystemItems of(
      DataApi api, Task<Products> products, Namespace snapshot, Mount system, Selection selection)
      throws IOException, InterruptedException {
    List<ApiItems> kinds = new ArrayList<>();
    if (selection.touches("sys/quotas/") || selection.touches("sys/policies/password/")) {
      kinds.add(SystemSettings.of(api, snapshot, system));
    }
    if (selection.touches("sys/mounts/") || selection.touches("sys/auth/")) {
      kinds.add(new MountSettings(api, snapshot.mounts()));
    }
    if (kinds.isEmpty() || selection.touches(Policies.PATH)) {
      kinds.add(new Policies(api, products.run(), snapshot.policies()));
    }
    return new SystemItems(kinds);
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    for (ApiItems kind : kinds) {
      kind.read(receiver);
    }
  }

  @Override
  public Optional<Pattern> records() {
    return Optional.of(Pattern.compile("(?s)(policy|password_policy|quotas)/.+"));
  }
}
