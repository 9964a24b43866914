package vaultsnapshot.cli.context;

/** The CLI's exit codes. After Ctrl-C, the JVM always exits with 130. */
public final class ExitCode {
  public static final int SUCCESS = 0;

  /** A snapshot is damaged or doesn't match its receipt, or check or status found a problem. */
  public static final int PROBLEM_FOUND = 1;

  /** Arguments or settings are wrong. Nothing was done. */
  public static final int USAGE = 2;

  public static final int FAILED = 3;

  private ExitCode() {}
}
