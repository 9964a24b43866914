package vaultsnapshot.recovery.snapshot.edit;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.apache.commons.codec.digest.DigestUtils;
import vaultsnapshot.recovery.snapshot.storage.Hmac;

/** The salted hashes under which a cluster stores its tokens and accessors. */
final class SaltedTokenIds {
  private SaltedTokenIds() {}

  /**
   * Returns the salted hash under which a token or accessor is stored: HMAC-SHA256 if the value
   * contains a dot, and SHA-1 otherwise. Accessors, legacy tokens and tokens with a custom ID have
   * no dot.
   */
  static String hashOf(byte[] salt, String value) {
    if (value.contains(".")) {
      return "h"
          + HexFormat.of().formatHex(Hmac.sha256(salt, value.getBytes(StandardCharsets.UTF_8)));
    }
    MessageDigest sha1 = DigestUtils.getSha1Digest();
    sha1.update(salt);
    return HexFormat.of().formatHex(sha1.digest(value.getBytes(StandardCharsets.UTF_8)));
  }
}
