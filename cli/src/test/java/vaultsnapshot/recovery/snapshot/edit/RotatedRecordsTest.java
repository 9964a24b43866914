package vaultsnapshot.recovery.snapshot.edit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Covers the formats of future versions, which no real server can write yet. */
final class RotatedRecordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | {'latest_version':2,'keys':{'1':{'key':'a'},'2':{'key':'b'}}}
          true  | {'latest_version':2,'new':false,'keys':{'1':{'key':'a','ref':''},'2':{'key':'b'}}}
          false | {'latest_version':2,'new':true,'keys':{'1':{'key':'a'},'2':{'key':'b'}}}
          false | {'latest_version':2,'keys':{'1':{'key':'a'},'2':{'key':'b','ref':'hsm'}}}
          false | {'latest_version':2,'keys':{'1':{'key':'other'},'2':{'key':'b'}}}
          false | {'latest_version':2,'keys':{'2':{'key':'b'}}}
          false | {'latest_version':2,'keys':[{'key':'a'},{'key':'b'}]}
          """)
  void transitKeyMayOnlyGainVersions(boolean accepted, String newer) throws IOException {
    String own = "{'latest_version':1,'keys':{'1':{'key':'a'}}}";

    assertThat(isRotation("transit/policy/orders", own, newer)).isEqualTo(accepted);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | database/config/main | {'connection_details':{'password':'b'},'new':{'x':0}}
          false | database/config/main | {'connection_details':{'password':'b'},'new':{'x':1}}
          false | database/config/main | {'connection_details':{'password':'b','username':'u'}}
          false | database/config/main | {'connection_details':{'private_key':'b'}}
          false | database/role/main   | {'connection_details':{'password':'b'}}
          false | ldap/config/main     | {'connection_details':{'password':'b'}}
          """)
  void connectionMayOnlyChangeItsPassword(boolean accepted, String record, String newer)
      throws IOException {
    String own = "{'connection_details':{'password':'a'}}";

    assertThat(isRotation(record, own, newer)).isEqualTo(accepted);
  }

  private static boolean isRotation(String record, String own, String newer) throws IOException {
    return RotatedRecords.isRotation(record, json(own), json(newer));
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }
}
