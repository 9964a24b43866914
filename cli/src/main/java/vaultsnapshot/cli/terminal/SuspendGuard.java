package vaultsnapshot.cli.terminal;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Postpones Ctrl-Z until it is closed. Java's only API for signals is {@code sun.misc.Signal}. It
 * is called by reflection, because the compiler's warning about it can't be suppressed.
 */
public final class SuspendGuard implements AutoCloseable {
  private final AtomicBoolean isSuspendPending = new AtomicBoolean();
  private final Runnable restoreSuspend = onSignal("TSTP", /* suspends= */ true);

  /** Ctrl-Z stops a calling script at once. If the user has resumed that, the CLI must go on. */
  private final Runnable restoreResume = onSignal("CONT", /* suspends= */ false);

  /** Suspends the process now, if the user has asked for that. */
  @Override
  public void close() {
    restoreSuspend.run();
    restoreResume.run();
    if (isSuspendPending.getAndSet(false)) {
      try {
        TerminalProbe.shell("kill -TSTP " + ProcessHandle.current().pid()).start().onExit().join();
      } catch (IOException noShell) {
        // The command goes on, and the user can press Ctrl-Z again.
      }
    }
  }

  /** Handles a signal, and returns the action that restores its previous handler. */
  private Runnable onSignal(String name, boolean suspends) {
    try {
      Class<?> signalType = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      Object signal = signalType.getConstructor(String.class).newInstance(name);
      Method handle = signalType.getMethod("handle", signalType, handlerType);
      Object handler =
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {handlerType},
              (_, _, _) -> isSuspendPending.getAndSet(suspends));
      Object previous = handle.invoke(null, signal, handler);
      return () -> {
        try {
          handle.invoke(null, signal, previous);
        } catch (ReflectiveOperationException failure) {
          throw new IllegalStateException(failure);
        }
      };
    } catch (ReflectiveOperationException unsupported) {
      return () -> {}; // A recovery must also work on a Java without this API.
    }
  }
}
