package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveSecret;
import vaultsnapshot.recovery.write.api.MountClient;

/**
 * Keeps a refused write from leaving a KV v2 engine without its salt.
 *
 * <p>OpenBao creates the salt in the transaction of an engine's first version. If that fails, the
 * server goes on using the salt from memory, and every later version becomes unreadable at the next
 * restart. A reload drops that salt, so that the next write stores a new one. It would also make
 * the existing versions unreadable, so secrets are written one at a time until there is a version.
 */
final class KvSaltGuard {
  private static final String RELOAD_PATH = "sys/plugins/reload/backend";
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

  private final MountClient engine;
  private final Lock lock = new ReentrantLock();

  /** False once a reload could do harm, or isn't needed on this server. */
  private boolean isGuarding;

  /** Whether the write that holds the lock may have failed inside the engine. */
  private boolean mayHaveRolledBack;

  private Optional<FullPath> failureWithoutReload = Optional.empty();

  KvSaltGuard(MountClient engine) {
    this.engine = engine;
    this.isGuarding = engine.isKvV2();
  }

  /** Runs the action for an item, unless an earlier failure has made the engine unsafe. */
  void write(
      String key,
      IoSupplier<DifferenceAndWrite> compare,
      ApiSteps.ItemAction action,
      StepWriter writer)
      throws IOException, InterruptedException {
    lock.lockInterruptibly();
    try {
      if (failureWithoutReload.isPresent()) {
        writer.blockRestIfFailed(failureWithoutReload.get());
        return;
      }
      if (isGuarding) {
        mayHaveRolledBack = false;
        action.run(key, () -> observed(compare.get()));
        if (mayHaveRolledBack) {
          reloadIfEmpty(PlanDraft.pathOf(key), writer);
        }
        return;
      }
    } finally {
      lock.unlock();
    }
    action.run(key, compare);
  }

  private DifferenceAndWrite observed(DifferenceAndWrite comparison) {
    if (comparison.difference().hasRemark(SideEffect.METADATA_ONLY)) {
      return comparison;
    }
    return new DifferenceAndWrite(
        comparison.difference(),
        comparison.idChanges(),
        () -> {
          try {
            comparison.writeAction().run();
            isGuarding = false;
          } catch (VaultException failure) {
            // A 4xx, such as a denial or a failed check-and-set, comes before the salt is created.
            mayHaveRolledBack =
                !failure.isClientError() && failure.outcome() != VaultException.Outcome.NOT_SENT;
            throw failure;
          }
        });
  }

  private void reloadIfEmpty(FullPath failedPath, StepWriter writer)
      throws IOException, InterruptedException {
    try {
      // Vault's engine has no transactions, so it stores the salt at once.
      if (!engine.api().isOpenBao() || !isKnownToBeEmpty()) {
        isGuarding = false;
        return;
      }
      // Without this scope, a standby would reload only its own copy of the engine.
      engine.api().write(RELOAD_PATH, Json.of("mounts", engine.path(), "scope", "global"));
    } catch (VaultException failure) {
      failureWithoutReload = Optional.of(failedPath);
      writer.setAdviceEvenIfUntouched(failedPath, ItemProblem.ERROR.note(reloadAdvice()));
      return;
    }
    // A reloaded engine can refuse all requests for a moment.
    String name = failedPath.text().substring(engine.fullPath().length());
    PollTimer.REAL_TIME.pollUntil(
        READY_TIMEOUT,
        () -> {
          engine.read("metadata/" + name);
          return true;
        });
  }

  private String reloadAdvice() {
    return "This failure can make secrets that are written to %s from now on unreadable after a restart, and the run couldn't reload the mount to prevent that. Before anything writes there, reload it, and then recover the other secrets without this one. To reload it, run: vault write %s mounts=%s scope=global"
        .formatted(
            TerminalText.escapeLine(engine.fullPath()),
            engine.api().vaultCliArguments(RELOAD_PATH),
            TerminalText.shellQuote(engine.path()));
  }

  /** If the token may not look, only an engine that this run has enabled counts as empty. */
  private boolean isKnownToBeEmpty() throws IOException, InterruptedException {
    try {
      return !hasDataUnder("");
    } catch (VaultException.PermissionDenied denied) {
      return !engine.existedAtPlan();
    }
  }

  private boolean hasDataUnder(String prefix) throws IOException, InterruptedException {
    for (String child : engine.api().list(engine.path() + "metadata/" + prefix)) {
      if (child.endsWith("/") ? hasDataUnder(prefix + child) : hasData(prefix + child)) {
        return true;
      }
    }
    return false;
  }

  /** A deleted version counts, but one that an earlier loss of the salt has cut off doesn't. */
  private boolean hasData(String name) throws IOException, InterruptedException {
    JsonObject metadata = engine.read("metadata/" + name).orElse(Json.of());
    if (Json.wholeNumber(metadata, "current_version").orElse(0L) == 0) {
      return false;
    }
    return LiveSecret.readOrEmptyIfDataLost(
            () -> Optional.of(engine.read("data/" + name).orElse(Json.of())))
        .isPresent();
  }
}
