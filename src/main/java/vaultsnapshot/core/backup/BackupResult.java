package vaultsnapshot.core.backup;

import java.util.Optional;
import vaultsnapshot.core.catalog.Receipt;

/**
 * The outcome of a successful backup.
 *
 * @param sizeDropPercent the largest drop since an earlier snapshot; absent if none was compared
 */
public record BackupResult(Receipt receipt, Optional<Long> sizeDropPercent) {}
