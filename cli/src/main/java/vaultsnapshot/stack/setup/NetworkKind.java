package vaultsnapshot.stack.setup;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.stream.Stream;
import vaultsnapshot.core.config.VaultAddressParser;

/** The kind of network that an address is in, according to this machine's DNS. */
public enum NetworkKind {
  PUBLIC,
  PRIVATE,
  THIS_MACHINE,
  ONLY_IPV6;

  public static NetworkKind of(URI address) {
    try {
      return Stream.of(InetAddress.getAllByName(VaultAddressParser.host(address)))
          .map(NetworkKind::of)
          .sorted()
          .findFirst()
          .orElseThrow();
    } catch (UnknownHostException unresolvableHost) {
      return PRIVATE;
    }
  }

  private static NetworkKind of(InetAddress address) {
    if (address.isLoopbackAddress() || address.isAnyLocalAddress()) {
      return THIS_MACHINE;
    } else if (!(address instanceof Inet4Address)) {
      return ONLY_IPV6;
    }
    // Treat the shared address space 100.64.0.0/10 as private, because VPCs and VPNs use it.
    boolean isShared = address.getAddress()[0] == 100 && (address.getAddress()[1] & 0xC0) == 64;
    return isShared || address.isSiteLocalAddress() || address.isLinkLocalAddress()
        ? PRIVATE
        : PUBLIC;
  }
}
