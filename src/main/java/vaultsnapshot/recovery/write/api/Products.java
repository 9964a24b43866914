package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.util.List;
import vaultsnapshot.recovery.products.ProductOptions;

/** The product that wrote a snapshot, and that of the live cluster. */
public record Products(boolean fromOpenBao, boolean toOpenBao) {
  /** Names the options of a stored entry that the live cluster lacks. */
  public List<String> lostOptions(ProductOptions.Place place, JsonObject stored) {
    return fromOpenBao == toOpenBao
        ? List.of()
        : ProductOptions.lostIn(toOpenBao, place, stored).stream()
            .map(option ->
                option.name() + (option.widensAccess() ? " (so it allows more than before)" : ""))
            .toList();
  }
}
