package vaultsnapshot.cli.context;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.history.StoredHistory;

/** Holds the files of {@code --history} for a whole command, so that no file is probed twice. */
public final class HistoryCache implements AutoCloseable {
  private Optional<StoredHistory> history = Optional.empty();

  HistoryCache() {}

  public StoredHistory getOrCreate(IoSupplier<StoredHistory> factory)
      throws IOException, InterruptedException {
    if (history.isEmpty()) {
      history = Optional.of(factory.get());
    }
    return history.get();
  }

  @Override
  public void close() {
    history.ifPresent(StoredHistory::close);
    history = Optional.empty();
  }
}
