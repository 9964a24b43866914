package vaultsnapshot.core.vault.http;

import java.net.URI;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;

/** An HTTP request that can be aborted, and that records whether it may have reached a node. */
final class Exchange extends HttpUriRequestBase {
  /** Volatile, because a worker thread sends the request. */
  private volatile boolean mayHaveBeenSent;

  private final URI address;

  Exchange(URI address, VaultRequest request) {
    super(request.operation().method(), URI.create(address + request.path()));
    this.address = address;
  }

  URI address() {
    return address;
  }

  boolean mayHaveBeenSent() {
    return mayHaveBeenSent;
  }

  void setMayHaveBeenSent(boolean value) {
    mayHaveBeenSent = value;
  }
}
