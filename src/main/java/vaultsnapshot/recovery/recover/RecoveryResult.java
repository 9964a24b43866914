package vaultsnapshot.recovery.recover;

import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.write.compare.Difference;

/**
 * What {@link Recovery} has written.
 *
 * @param recovered the number of items that were written and checked
 * @param failures why each of the other items didn't come back, also those that the plan refused
 * @param expiring the items that Vault will delete
 * @param lostFields the stored fields that Vault doesn't have, by the paths of their items
 * @param interrupted whether Ctrl-C has ended the work
 */
public record RecoveryResult(
    int recovered,
    Map<String, String> failures,
    Map<String, Difference> expiring,
    Map<String, List<String>> lostFields,
    boolean interrupted) {}
