package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.KvVersionLimits;

/**
 * Supplies one mount's items to its step when the plan is applied: first the settings, then the
 * other items. It holds back the items that would be unsafe after a failed write.
 *
 * @param issuerDraftKeys the PKI issuers that the step writes, by draft key (an item's target path)
 */
record OrderedItemFeed(
    MountItemReader reader,
    PlanDraft draft,
    List<ApiItem> settings,
    List<String> issuerDraftKeys,
    KvSaltGuard saltGuard)
    implements ApiSteps.ItemFeed {

  @Override
  public void forEach(StepWriter stepWriter, ApiSteps.ItemAction writeItem)
      throws IOException, InterruptedException {
    MountContext context = reader.context();
    // Built-in mounts such as sys/ can't be replaced, so they need no check.
    if (context.targetMount.existedAtPlan()
        && context.oldMount.tableEntry().isUserMountedOrToken()) {
      context.targetMount.requireSameMount();
    }

    for (ApiItem item : settings) {
      String key = reader.draftKeyOf(item);
      writeItem.run(key, reader.comparisonOf(item));
      // Under the wrong KV limits, writing a secret could destroy versions that the plan keeps.
      boolean changesLimits = KvVersionLimits.changesLimits(draft.differenceOf(key).fieldDiffs());
      if (changesLimits && stepWriter.blockRestIfFailed(PlanDraft.pathOf(key))) {
        return;
      }
    }
    // Check now that the settings are written, and before any item depends on them.
    reader.items().requireSafeSettings();
    reader.items().setProgress(stepWriter.progress());

    reader.forEach(
        /* onRead= */ _ -> {},
        item -> {
          // Roles come last, so the step's remaining items are all roles.
          boolean isRole = item.name().startsWith("roles/");
          if (!isRole || !blockRestIfIssuerFailed(stepWriter)) {
            saltGuard.write(
                reader.draftKeyOf(item), reader.comparisonOf(item), writeItem, stepWriter);
          }
        });
  }

  /** An imported CA is unrestricted until its settings are written, so no role may use it. */
  private boolean blockRestIfIssuerFailed(StepWriter stepWriter) {
    return issuerDraftKeys.stream().map(PlanDraft::pathOf).anyMatch(stepWriter::blockRestIfFailed);
  }
}
