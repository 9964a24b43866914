package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.util.List;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.snapshot.products.ProductDifferences;

/** Whether the snapshot's server and the running cluster are OpenBao or HashiCorp Vault. */
public record ServerProducts(boolean isSourceOpenBao, boolean isTargetOpenBao) {
  /** Returns a note for each option of a stored item that only the other product supports. */
  public List<Note> lostFieldNotes(ProductDifferences.EntryKind entryKind, JsonObject stored) {
    return isSourceOpenBao == isTargetOpenBao
        ? List.of()
        : ProductDifferences.optionsLostIn(isTargetOpenBao, entryKind, stored).stream()
            .map(option ->
                (option.widensAccessIfLost()
                        ? OmissionReason.UNSUPPORTED_RESTRICTION
                        : OmissionReason.UNSUPPORTED_FIELDS)
                    .note(option.name()))
            .toList();
  }
}
