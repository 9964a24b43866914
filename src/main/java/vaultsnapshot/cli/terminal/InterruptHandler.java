package vaultsnapshot.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Gives a command time to abort its upload and revoke its token after Ctrl-C. */
public final class InterruptHandler {
  private static final int CLEANUP_SECONDS = 25;

  private InterruptHandler() {}

  /** Runs a command that Ctrl-C interrupts, and returns its exit code. */
  public static int run(IntSupplier command) {
    Thread thread = Thread.currentThread();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(thread, ended)));
    try {
      return command.getAsInt();
    } finally {
      ended.complete(true);
    }
  }

  /** The command's thread stays alive, because System.exit waits for this shutdown hook. */
  private static void interrupt(Thread command, CompletableFuture<Boolean> ended) {
    if (!ended.isDone()) {
      command.interrupt();
      ended.completeOnTimeout(false, CLEANUP_SECONDS, TimeUnit.SECONDS).join();
    }
  }
}
