package vaultsnapshot.recovery.merge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.states;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class CaRecordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # record                | needed
          issuer I                | true
          key K                   | true
          item pki config/issuers | true
          item pki config/keys    | true
          item pki config/crl     | false
          item pki role/web       | false
          """)
  void issuersKeysAndTheirDefaultsAreAlwaysRead(String record, boolean needed) {
    StoredItem item = SampleState.of(record).items().values().iterator().next();

    assertThat(CaRecords.isCaRecord(item.parsedKey())).isEqualTo(needed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # old                               | now                               | chains
          issuer J ca_chain=j+i               | issuer J ca_chain=j               | J=j+i
          issuer J ca_chain=j                 | issuer J ca_chain=j               | ''
          issuer J ca_chain=j+i               | ''                                | ''
          issuer J ca_chain=j+i               | issuer J ca_chain=j; issuer I     | ''
          # An issuer of another engine has its own chain.
          item P config/issuer/J ca_chain=j+i | item P config/issuer/J ca_chain=j | ''
          """)
  void missingIssuerReturnsToTheChainsOfTheOthers(String old, String now, String chains)
      throws IOException {
    MergeInputs inputs = states("engine P p/ type:pki", "issuer I certificate=i; " + old, now, "=");
    StoredItem issuer = inputs.before.item("logical/pki/config/issuer/I").orElseThrow();

    List<String> changed =
        new CaRecords(inputs.before.items(), inputs.now.items())
            .caChainUpdatesFor(issuer, issuer.path(), "pki").stream()
                .map(change -> new String(change.after().orElseThrow(), UTF_8))
                .map(text -> JsonParser.parseString(text).getAsJsonObject())
                .map(record ->
                    record.get("id").getAsString()
                        + "="
                        + String.join("+", Json.textList(record, "ca_chain")))
                .toList();

    assertThat(String.join(" ", changed)).isEqualTo(chains);
  }

  @ParameterizedTest
  @CsvSource({"a, true", "b, false"})
  void externalKeyIsKnownByItsPublicKey(String publicKey, boolean isSame) {
    ClusterState state =
        SampleState.of(
            "key K private_key= public_key=a; key L private_key= public_key=" + publicKey);
    List<StoredItem> keys = List.copyOf(state.items().values());

    assertThat(CaRecords.haveSameKeyMaterial(keys.getFirst(), keys.getLast())).isEqualTo(isSame);
  }
}
