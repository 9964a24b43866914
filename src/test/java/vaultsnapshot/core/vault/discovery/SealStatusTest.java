package vaultsnapshot.core.vault.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;

final class SealStatusTest {
  @Test
  void uninitializedNodeHasNoClusterAndNoStorage() {
    assertThat(
            sealStatus(
                """
                {"initialized":false,"sealed":true,"type":"shamir","n":5,"t":3,"cluster_id":"",
                "storage_type":""}
                """))
        .contains(
            new SealStatus(
                false, true, "shamir", 5, 3, Optional.empty(), "", Optional.empty(), ""));
  }

  @Test
  void unsealedNodeHasClusterAndStorage() {
    assertThat(
            sealStatus(
                """
                {"initialized":true,"sealed":false,"type":"awskms","n":1,"t":1,"cluster_id":"id",
                "cluster_name":"production","recovery_seal":true,
                "storage_type":"raft"}
                """))
        .contains(
            new SealStatus(
                true,
                false,
                "awskms",
                1,
                1,
                Optional.of("id"),
                "production",
                Optional.of("raft"),
                ""));
  }

  @Test
  void responseWithoutSealedFieldIsRefused() {
    assertThat(sealStatus("{\"initialized\":true}")).isEmpty();
  }

  private static Optional<SealStatus> sealStatus(String json) {
    return SealStatus.parse(Json.parseObject(json).orElseThrow());
  }
}
