package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Product;

/** A copy gets no leases, so it must not get the tokens that they would end. */
@Tag("both-products")
final class CopiedTokensIT {
  @TempDir private Path folder;
  @AutoClose private final LocalCluster source = LocalCluster.start(1);
  @AutoClose private final LocalCluster target = LocalCluster.start(1);

  private static String token(BaoApi parent, String ttl) {
    return parent
        .post("auth/token/create", Json.of("ttl", ttl))
        .auth()
        .get("client_token")
        .getAsString();
  }

  private boolean works(String token) {
    return target
        .admin()
        .withToken(token)
        .statusOf("auth/token/lookup-self")
        .equals(Optional.of(200));
  }

  @Test
  void copyKeepsOnlyTheSourcesTokensWithoutTtl() throws IOException {
    String expiring = token(source.admin(), "1h");
    String child = token(source.admin().withToken(expiring), "1h");
    String lasting = token(source.admin(), "0");
    String own = token(target.admin(), "1h");
    if (Product.chosen() == Product.OPENBAO) {
      source.admin().post("sys/namespaces/team");
      source
          .admin()
          .withToken(expiring)
          .post("team/auth/token/create", Json.of("policies", List.of("default")));
    }
    Operator from = new Operator(source, folder);
    Operator to = new Operator(target, folder);

    to.script(
        Stream.concat(from.keys().stream(), to.keys().stream()).toList(),
        "restore",
        from.snapshot("source.snap"),
        "--copy",
        "--no-backup",
        "--confirm",
        Operator.HOST);

    // A server can revoke a token at its first use, so the records are read before that.
    List<String> keys = new ArrayList<>();
    try (EntryReader reader =
        new EntryReader(Files.newInputStream(Path.of(to.snapshot("copy.snap"))))) {
      while (reader.next("")) {
        keys.add(reader.key());
      }
    }
    assertThat(works(expiring)).isFalse();
    assertThat(works(child)).isFalse();
    assertThat(List.of(lasting, own, source.keys().rootToken())).allMatch(this::works);
    assertThat(keys).filteredOn(key -> key.contains("token/id/")).hasSize(4);
    assertThat(keys).filteredOn(key -> key.contains("token/accessor/")).hasSize(4);
    assertThat(keys).filteredOn(key -> key.contains("token/parent/")).hasSize(2);
  }
}
