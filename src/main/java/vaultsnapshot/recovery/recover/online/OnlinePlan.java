package vaultsnapshot.recovery.recover.online;

import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.recover.plan.ItemSource;
import vaultsnapshot.recovery.write.api.LiveEngine;

/**
 * The part of a plan that needs no pause. Paths are as the user types them.
 *
 * @param missingEngines the engines that are enabled again first
 * @param engines the other engines that get items
 * @param successors the engines that get the items of a disabled one that had their path
 * @param losses what the API can't bring back, by the path of an engine that was disabled
 * @param uncompared the paths in selected folders that would need a pause, and weren't typed
 * @param alreadyDeleted the secrets that are skipped. People delete secrets on purpose, too
 */
public record OnlinePlan(
    List<MissingEngine> missingEngines,
    List<LiveEngine> engines,
    List<String> successors,
    Map<String, String> losses,
    List<String> uncompared,
    List<String> alreadyDeleted,
    List<ItemSource> sources,
    List<Wanted.EntityOrGroup> identities) {}
