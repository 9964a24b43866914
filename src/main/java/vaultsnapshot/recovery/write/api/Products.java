package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.util.List;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Omission;
import vaultsnapshot.recovery.snapshot.products.ProductOptions;

/** The product that wrote a snapshot, and that of the live cluster. */
public record Products(boolean fromOpenBao, boolean toOpenBao) {
  /** Names the options of a stored entry that the live cluster lacks. */
  public List<Note> lostOptions(ProductOptions.Place place, JsonObject stored) {
    return fromOpenBao == toOpenBao
        ? List.of()
        : ProductOptions.lostIn(toOpenBao, place, stored).stream()
            .map(option ->
                (option.widensAccess()
                        ? Omission.UNSUPPORTED_RESTRICTION
                        : Omission.UNSUPPORTED_FIELDS)
                    .note(option.name()))
            .toList();
  }
}
