package vaultsnapshot.recovery.recover.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.FollowUpFailed;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.write.api.ApiItem;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.recovery.write.api.PkiComparer;

/**
 * A PKI engine's {@code config/crl}, which a run can change for a while to speed up revocations.
 *
 * <p>Without {@code auto_rebuild}, the server rebuilds the whole CRL after each revocation, so the
 * work grows with the square of their number. With it, the server defers the rebuild, and catches
 * up as soon as it is turned off again.
 *
 * @param wanted the snapshot's settings, in the API's format
 */
record CrlSettings(MountClient engine, JsonObject wanted) {
  static final String PATH = "config/crl";

  private static final String AUTO_REBUILD = "auto_rebuild";
  private static final String GRACE_PERIOD = "auto_rebuild_grace_period";

  /** Nobody would choose this period, so a second run recognizes what a killed run has left. */
  private static final String DEFERRAL_MARK = "10m0.000000001s";

  /**
   * Leftover settings of a killed run are nobody's change, so replacing them overwrites nothing.
   */
  ApiItem item() {
    ApiItem item = PkiComparer.settingsItem(engine, PATH, wanted);
    return new ApiItem(
        PATH,
        targetPath -> {
          DifferenceAndWrite comparison = item.comparer().compare(targetPath);
          Difference difference = comparison.difference();
          return isLeftover(difference)
              ? comparison.withDifference(
                  Difference.MISSING
                      .plusFieldDiffs(Difference.State.MISSING, difference.fieldDiffs())
                      .plusOmissions(difference.omissions()))
              : comparison;
        },
        item.differenceIfNoMount());
  }

  private boolean isLeftover(Difference difference) throws IOException, InterruptedException {
    Set<String> fields =
        difference.fieldDiffs().stream().map(FieldDiff::name).collect(Collectors.toSet());
    return fields.equals(Set.of(AUTO_REBUILD, GRACE_PERIOD))
        && Json.text(readLive(), GRACE_PERIOD).equals(Optional.of(DEFERRAL_MARK));
  }

  boolean wantsAutoRebuild() {
    return Json.bool(wanted, AUTO_REBUILD).orElse(false);
  }

  /** Returns whether a revocation stays off the CRL until somebody rebuilds it. */
  boolean mayDeferRebuilds() throws IOException, InterruptedException {
    return wantsAutoRebuild() || Json.bool(readLive(), AUTO_REBUILD).orElse(false);
  }

  private JsonObject readLive() throws IOException, InterruptedException {
    return engine.api().readOrEmpty(engine.path() + PATH);
  }

  /** Returns false if the server refuses. Otherwise, {@link #writeWanted} must follow. */
  boolean tryToDeferRebuilds() throws IOException, InterruptedException {
    JsonObject deferral = Json.of(AUTO_REBUILD, true, GRACE_PERIOD, DEFERRAL_MARK);
    return IoSupplier.emptyOnPermanentFailure(() -> engine.write(PATH, deferral)).isPresent();
  }

  /** Ends the deferral, which also rebuilds the CRL. */
  void writeWanted() throws IOException, InterruptedException {
    JsonObject defaults = ItemTable.recordTypeOf("pki", PATH).fieldRules().defaults();
    Optional<String> gracePeriod =
        Json.text(wanted, GRACE_PERIOD).or(() -> Json.text(defaults, GRACE_PERIOD));
    try {
      engine.write(PATH, Json.of(AUTO_REBUILD, wantsAutoRebuild(), GRACE_PERIOD, gracePeriod));
    } catch (VaultException failure) {
      throw new FollowUpFailed(
          "The CRL of %s may be incomplete, because auto_rebuild couldn't be turned off again. Fix the following error, then run the same command again: %s"
              .formatted(TerminalText.escapeLine(engine.fullPath()), Failures.message(failure)));
    }
  }

  @Override
  public String toString() {
    return "CRL settings";
  }
}
