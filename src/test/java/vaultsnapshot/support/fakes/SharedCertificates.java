package vaultsnapshot.support.fakes;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import vaultsnapshot.support.servers.LocalCa;

/**
 * A CA and a server certificate for all fake servers, because creating them takes longer than most
 * tests. Tests of TLS create their own certificates.
 */
public final class SharedCertificates {
  /** The CA that signed the servers' certificate. */
  public static final LocalCa CA = new LocalCa();

  /** Contains the servers' certificate, which is valid for loopback addresses. */
  public static final SSLContext SERVER = CA.sslContext(CA.serverCertificate());

  /** Trusts only {@link #CA}. */
  public static final TrustManager TRUST = CA.trustManager();

  private SharedCertificates() {}
}
