package vaultsnapshot.recovery.undo;

import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.plan.PlannedChange;

/** A write, and the change that shows it in the plan. */
public record ListedWrite<T extends Revert>(T wanted, PlannedChange change) {}
