package vaultsnapshot.cli.context;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Gives a command time to abort its upload and revoke its token after Ctrl-C. */
public final class InterruptHandler {
  private static final int CLEANUP_SECONDS = 25;

  private InterruptHandler() {}

  /** Runs a command, and returns its exit code. Ctrl-C interrupts the command's thread. */
  public static int run(IntSupplier command) {
    Thread thread = Thread.currentThread();
    CompletableFuture<Boolean> commandEnd = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(thread, commandEnd)));
    try {
      return command.getAsInt();
    } finally {
      commandEnd.complete(true);
    }
  }

  /**
   * Interrupts the command, and waits for it to clean up. Waits for a future instead of joining the
   * thread, which stays alive because its call of System.exit waits for this shutdown hook.
   */
  private static void interrupt(Thread command, CompletableFuture<Boolean> commandEnd) {
    if (!commandEnd.isDone()) {
      command.interrupt();
      commandEnd.completeOnTimeout(false, CLEANUP_SECONDS, TimeUnit.SECONDS).join();
    }
  }
}
