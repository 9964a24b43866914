package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.support.backup.TestReceipts;

final class ReceiptTest {
  private static final String SUBJECT = "production/20261123T020000Z.json";

  /** Buckets contain receipts like this one for 400 days. */
  private static final String STORED_RECEIPT =
      """
      {
        "status": "stored",
        "cluster": "production",
        "clusterId": "1e3305cd-e447-355c-e88c-1b9573f8ca9a",
        "bucket": "snapshots",
        "key": "production/20261123T020000Z.snap",
        "versionId": "3HL4kqtJlcpXroDTDmJ",
        "sizeBytes": 35112,
        "sha256": "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
        "crc32c": "yZRlqg==",
        "raftIndex": 135,
        "raftTerm": 2,
        "fresh": true,
        "vaultVersion": "1.21.4",
        "sealType": "shamir",
        "keyShares": 5,
        "keyThreshold": 3,
        "activeNode": "https://vault-1.example.com:8200",
        "scheduledAt": "2026-11-23T02:00:00Z",
        "takenAt": "2026-11-23T02:00:03.250Z",
        "attempts": 2,
        "tokenRevoked": true,
        "cryptoProvider": "AmazonCorrettoCryptoProvider 2.5",
        "previousKey": "production/20261123T010000Z.snap",
        "toolVersion": "0.1.0",
        "durations": {
          "login": 40,
          "download": 1250,
          "commit": 90
        },
        "entries": 412,
        "entryBytes": 35000,
        "prefixes": [
          {"prefix": "sys/token", "count": 4, "bytes": 2000},
          {"prefix": "", "count": 1, "bytes": 10}
        ]
      }
      """;

  @ParameterizedTest
  @CsvSource({"35112, 412, 0", "1, 1, 0", "35113, 412, 1", "35112, 413, 1", "70224, 41200, 99"})
  void sizeDropIsTheLargerOfBytesAndEntries(long bytesBefore, long entriesBefore, int percent) {
    assertThat(TestReceipts.full().sizeDropPercent(TestReceipts.of(bytesBefore, entriesBefore)))
        .isEqualTo(percent);
  }

  @Test
  void fieldNamesStayTheSame() throws IOException {
    assertThat(Receipt.fromJson(SUBJECT, STORED_RECEIPT)).isEqualTo(TestReceipts.full());
    JsonObject written = JsonParser.parseString(TestReceipts.full().toJson()).getAsJsonObject();
    written.remove("unknownContent");
    JsonObject stored = JsonParser.parseString(STORED_RECEIPT).getAsJsonObject();
    stored.remove("entryBytes");
    stored.remove("prefixes");
    assertThat(written).isEqualTo(stored);
  }

  @Test
  void placeAndSizeFollowTheStatus() {
    assertThat(
            JsonParser.parseString(TestReceipts.full().toJson())
                .getAsJsonObject()
                .keySet()
                .stream())
        .startsWith("status", "bucket", "key", "sizeBytes");
  }

  @Test
  void absentValuesAreLeftOut() throws IOException {
    Receipt receipt = TestReceipts.minimal();

    assertThat(receipt.toJson()).doesNotContain("null", "clusterId", "takenAt", "previousKey");
    assertThat(Receipt.fromJson(SUBJECT, receipt.toJson())).isEqualTo(receipt);
  }

  @Test
  void unknownFieldsAreIgnored() throws IOException {
    String json = STORED_RECEIPT.replaceFirst("\\{", "{\"baseline\": {\"raftIndex\": 97},");

    assertThat(Receipt.fromJson(SUBJECT, json)).isEqualTo(TestReceipts.full());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"sha256\"      | \"sha\"            | the field 'sha256' is missing",
        "\"status\"      | \"state\"          | the field 'status' is missing",
        "\"sizeBytes\"   | \"sizeBytes\":null,\"size\" | the field 'sizeBytes' is missing",
        "\"stored\"      | \"done\"           | done",
        "35112           | \"large\"          | large",
        "02:00:00Z       | noon               | noon",
        "{               | [                  | isn't a JSON object",
      })
  void invalidReceiptIsRefused(String valid, String invalid, String reason) {
    assertThatThrownBy(() ->
            Receipt.fromJson(SUBJECT, STORED_RECEIPT.replaceFirst(Pattern.quote(valid), invalid)))
        .isInstanceOf(InvalidInputException.class)
        .hasMessageStartingWith(SUBJECT + ": the receipt ")
        .hasMessageContaining(reason);
  }
}
