package vaultsnapshot.recovery.snapshot.edit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON has single quotes here. */
final class BatchTokenLeasesTest {
  private static final String LEASE = "sys/expire/id/database/creds/app/1";

  @ParameterizedTest
  @ValueSource(strings = {LEASE, "namespaces/1234/" + LEASE})
  void batchTokensLeaseBecomesAServiceTokens(String key) {
    assertThat(relabel(key, "{'lease_id':'a','token_type':2,'path':'b'}"))
        .isEqualTo("{'lease_id':'a','token_type':1,'path':'b'}");
  }

  @Test
  void fieldIsFoundAfterBracesQuotesAndFieldsOfTheSecret() {
    String before = "{'lease_id':'{\\'\\\\','data':{'token_type':2,'a':'}'},'token_type':";

    assertThat(relabel(LEASE, before + "2}")).isEqualTo(before + "1}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'token_type':1,'data':{'token_type':2}}",
        "{'lease_id':'\\'token_type\\':2','token_type':1}",
        "{'token_type",
        ""
      })
  void otherLeasesStayAsTheyAre(String lease) {
    assertThat(relabel(LEASE, lease)).isEqualTo(lease);
  }

  /** A role with this field issues batch tokens, and must go on doing so. */
  @ParameterizedTest
  @ValueSource(strings = {"auth/1234/role/web", "logical/1234/" + LEASE})
  void otherRecordsStayAsTheyAre(String key) {
    assertThat(relabel(key, "{'token_type':2}")).isEqualTo("{'token_type':2}");
  }

  private static String relabel(String key, String json) {
    byte[] content = json.replace('\'', '"').getBytes(UTF_8);
    BatchTokenLeases.relabel(key, content);
    return new String(content, UTF_8).replace('"', '\'');
  }
}
