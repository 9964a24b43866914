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

  /** A CA that Go accepts, and Java can't parse. */
  public static final String CA_WITHOUT_SUBJECT =
      """
      -----BEGIN CERTIFICATE-----
      MIIBVjCB/aADAgECAhROlASK7siyHXgaVBc70oxYAbH7SjAKBggqhkjOPQQDAjAA
      MCAXDTI3MDEwMTIwNDM0MVoYDzIxMjYxMjA4MjA0MzQxWjAAMFkwEwYHKoZIzj0C
      AQYIKoZIzj0DAQcDQgAEcbvAqHPHMpHcMGMoljqzgOQif8sdeP12jbktcCfwfzUI
      HlTgbjHKkiJzBUZD2lVM3vhLWAsOO7PZ5wPRet9EZaNTMFEwHQYDVR0OBBYEFC8t
      zJDgVSjQbXl5cfuxT5nN87CTMB8GA1UdIwQYMBaAFC8tzJDgVSjQbXl5cfuxT5nN
      87CTMA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDSAAwRQIgIqjXI8f6KCC5
      bTeHTKGQmNTVJtFA9fNRJautPeFwmWECIQCCFrhl/gIbeTtNm7Rl2tWV+uHQjG4m
      DKxPaGZ4SqOxkQ==
      -----END CERTIFICATE-----
      """;

  private SharedCertificates() {}
}
