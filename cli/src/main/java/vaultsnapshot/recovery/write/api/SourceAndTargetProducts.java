package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.util.List;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.snapshot.products.ProductOptions;

/**
 * Whether a snapshot was written by OpenBao or HashiCorp Vault, and which of the two the running
 * cluster is.
 */
public record SourceAndTargetProducts(boolean isSourceOpenBao, boolean isTargetOpenBao) {
  /**
   * Returns a note for each option of a stored item that is lost because the running cluster is the
   * other product (Vault or OpenBao), which doesn't support it.
   */
  public List<Note> lostOptionNotes(ProductOptions.EntryKind entryKind, JsonObject stored) {
    return isSourceOpenBao == isTargetOpenBao
        ? List.of()
        : ProductOptions.optionsLostIn(isTargetOpenBao, entryKind, stored).stream()
            .map(option ->
                (option.widensAccessIfLost()
                        ? OmissionReason.UNSUPPORTED_RESTRICTION
                        : OmissionReason.UNSUPPORTED_FIELDS)
                    .note(option.name()))
            .toList();
  }
}
