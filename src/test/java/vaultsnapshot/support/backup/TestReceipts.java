package vaultsnapshot.support.backup;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.catalog.ReceiptStatus;
import vaultsnapshot.support.Unchecked;

/** Receipts for tests. */
public final class TestReceipts {
  private TestReceipts() {}

  /** Returns a receipt with all fields. */
  public static Receipt full() {
    return new Receipt(
        ReceiptStatus.STORED,
        "0.1.0",
        new Receipt.Run(
            Instant.parse("2026-11-23T02:00:00Z"),
            Optional.of(Instant.parse("2026-11-23T02:00:03.250Z")),
            2,
            Optional.of(true),
            "AmazonCorrettoCryptoProvider 2.5",
            Map.of(
                "login", Duration.ofMillis(40),
                "download", Duration.ofMillis(1_250),
                "commit", Duration.ofMillis(90))),
        new Receipt.Cluster(
            "production",
            Optional.of("1e3305cd-e447-355c-e88c-1b9573f8ca9a"),
            Optional.of("1.21.4"),
            Optional.of("shamir"),
            Optional.of(5),
            Optional.of(3),
            Optional.of("https://vault-1.example.com:8200")),
        new Receipt.StoredObject(
            "snapshots",
            "production/20261123T020000Z.snap",
            Optional.of("3HL4kqtJlcpXroDTDmJ"),
            35_112,
            "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
            "yZRlqg=="),
        new Receipt.Content(
            135, 2, Optional.of(true), 412, Optional.empty(), Optional.empty(), List.of()),
        Optional.of("production/20261123T010000Z.snap"),
        Optional.empty());
  }

  /** Returns the receipt of a snapshot of this size. */
  public static Receipt of(long sizeBytes, long entries) {
    return changed(receipt -> {
      receipt.addProperty("sizeBytes", sizeBytes);
      receipt.addProperty("entries", entries);
    });
  }

  /** Returns a receipt without optional fields. */
  public static Receipt minimal() {
    return changed(receipt ->
        List.of(
                "clusterId",
                "versionId",
                "fresh",
                "vaultVersion",
                "sealType",
                "keyShares",
                "keyThreshold",
                "activeNode",
                "takenAt",
                "tokenRevoked",
                "previousKey")
            .forEach(receipt::remove));
  }

  /** Returns a receipt with a change of the cluster and a token that wasn't revoked. */
  public static Receipt clusterChanged() {
    return changed(receipt -> {
      receipt.addProperty("tokenRevoked", false);
      receipt.addProperty("clusterChange", "The Raft index decreased from 136 to 135");
    });
  }

  private static Receipt changed(Consumer<JsonObject> change) {
    JsonObject receipt = JsonParser.parseString(full().toJson()).getAsJsonObject();
    change.accept(receipt);
    return Unchecked.get(() -> Receipt.fromJson("receipt", receipt.toString()));
  }
}
