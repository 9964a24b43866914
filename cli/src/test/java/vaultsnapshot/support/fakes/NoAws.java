package vaultsnapshot.support.fakes;

import java.util.Map;
import java.util.Optional;
import vaultsnapshot.account.AwsSessions;
import vaultsnapshot.recovery.snapshot.seal.SealCredentials;

/** AWS settings for tests that must not find the profiles or the role of this machine. */
public final class NoAws {
  public static final Map<String, String> VARIABLES =
      Map.of("HOME", "/nonexistent", "AWS_EC2_METADATA_DISABLED", "true");

  private NoAws() {}

  public static AwsSessions sessions() {
    return new AwsSessions(VARIABLES);
  }

  public static SealCredentials sealCredentials() {
    return new SealCredentials(Map.of(), sessions(), Optional::empty);
  }
}
