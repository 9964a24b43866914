package vaultsnapshot.recovery.recover.online;

import java.util.List;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.recover.plan.ItemSource;
import vaultsnapshot.recovery.write.api.LiveEngine;

/**
 * The writes of a plan that need no pause.
 *
 * @param missingEngines the engines that are enabled again first
 * @param engines the other engines that get items
 */
public record OnlinePlan(
    List<MissingEngine> missingEngines,
    List<LiveEngine> engines,
    List<ItemSource> sources,
    List<Wanted.EntityOrGroup> identities) {}
