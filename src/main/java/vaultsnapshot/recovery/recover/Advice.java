package vaultsnapshot.recovery.recover;

/**
 * Why a secret needn't be written.
 *
 * @param text also says what to do instead
 * @param isUnchanged whether Vault already has the value
 */
public record Advice(String text, boolean isUnchanged) {
  static final Advice UNCHANGED =
      new Advice(
          "Vault already has this value. Nothing was changed. For an older value, choose an earlier snapshot with --snapshot. For the folder of the same name, add a slash.",
          true);
}
