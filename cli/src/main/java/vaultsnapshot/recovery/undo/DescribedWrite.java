package vaultsnapshot.recovery.undo;

import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.PlannedChange;

/** A write that the merge wants, paired with the entry that describes it in the user's plan. */
public record DescribedWrite<T extends WantedWrite>(T wantedWrite, PlannedChange change) {}
