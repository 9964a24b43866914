package vaultsnapshot.core.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.support.backup.TestReceipts;
import vaultsnapshot.support.fuzz.FuzzTarget;
import vaultsnapshot.support.fuzz.Property;

/** Checks that reading a receipt fails as documented, or gives one that can be written again. */
public final class ReceiptFuzz {
  private static final String KEY = "production/20261123T020000Z.json";

  private ReceiptFuzz() {}

  public static FuzzTarget target() {
    return FuzzTarget.ofTexts(
        4096,
        ReceiptFuzz::run,
        TestReceipts.full().toJson(),
        TestReceipts.clusterChanged().toJson(),
        TestReceipts.minimal().toJson(),
        "{}",
        "{\"status\":\"stored\",\"prefixes\":[1,{}],\"durations\":{\"a\":-1}}");
  }

  private static void run(byte[] input) {
    try {
      Receipt receipt = Receipt.fromJson(KEY, new String(input, UTF_8));
      String json = receipt.toJson();
      Property.same(receipt, Receipt.fromJson(KEY, json), "receipt after writing and reading");
      Property.same(json, Receipt.fromJson(KEY, json).toJson(), "JSON after reading and writing");
    } catch (InvalidInputException refused) {
      Property.holds(!refused.problems().isEmpty(), "the exception contains problems");
      Property.holds(Property.message(refused).startsWith(KEY), "the message starts with the key");
    }
  }
}
