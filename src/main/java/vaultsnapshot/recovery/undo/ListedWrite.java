package vaultsnapshot.recovery.undo;

import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.plan.PlannedChange;

/** A write, and the change that shows it in the plan. */
public record ListedWrite<T extends Wanted>(T wanted, PlannedChange change) {}
