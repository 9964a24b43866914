package vaultsnapshot.support.fakes;

import java.util.Map;
import java.util.Optional;
import vaultsnapshot.account.AwsProfileChoice;
import vaultsnapshot.recovery.snapshot.seal.SealAccess;

/** AWS settings for tests that must not find the profiles or the role of this machine. */
public final class NoAws {
  public static final Map<String, String> VARIABLES =
      Map.of("HOME", "/nonexistent", "AWS_EC2_METADATA_DISABLED", "true");

  private NoAws() {}

  public static AwsProfileChoice choice() {
    return new AwsProfileChoice(VARIABLES);
  }

  public static SealAccess sealAccess() {
    return new SealAccess(Map.of(), choice(), Optional::empty);
  }
}
