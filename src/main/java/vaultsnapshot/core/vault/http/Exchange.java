package vaultsnapshot.core.vault.http;

import java.net.URI;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;

/** An HTTP request that can be aborted, and that records whether it may have reached a node. */
final class Exchange extends HttpUriRequestBase {
  /** Volatile, because a worker thread sends the request. */
  private volatile boolean mayHaveArrived;

  Exchange(String method, URI target) {
    super(method, target);
  }

  boolean mayHaveArrived() {
    return mayHaveArrived;
  }

  void setMayHaveArrived(boolean value) {
    mayHaveArrived = value;
  }
}
