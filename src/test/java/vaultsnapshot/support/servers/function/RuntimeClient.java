package vaultsnapshot.support.servers.function;

import vaultsnapshot.support.Machine;

/** The program that fetches a function's events and calls its handler. */
public enum RuntimeClient {
  /** AWS's own client, whose native library exists only for Linux. */
  AWS,
  /** {@link PlainRuntimeClient}, which runs everywhere. */
  PLAIN;

  static RuntimeClient forThisMachine() {
    return Machine.isLinux() ? AWS : PLAIN;
  }
}
