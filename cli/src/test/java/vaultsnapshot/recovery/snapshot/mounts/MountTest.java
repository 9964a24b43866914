package vaultsnapshot.recovery.snapshot.mounts;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import org.junit.jupiter.api.Test;

final class MountTest {
  /**
   * With these entries, the copy of a cluster would change the passwords that the original uses.
   */
  @Test
  void staticRolesAreTheServersOwnWorkButNotSecretsOfThatName() {
    Mount database = mount("database");
    assertThat(database.isStaticRoleOrWal("static-role/app")).isTrue();
    assertThat(database.isStaticRoleOrWal("wal/0")).isTrue();
    assertThat(database.isStaticRoleOrWal("role/app")).isFalse();
    assertThat(mount("kv").isStaticRoleOrWal("static-role/app")).isFalse();
  }

  /** Otherwise, a restore would lose the users of namespaces. */
  @Test
  void everyServerHasTheTypesOfNamespaces() {
    assertThat(mount("ns_identity").needsNoCatalogEntry()).isTrue();
    assertThat(mount("ns_cubbyhole").needsNoCatalogEntry()).isTrue();
    assertThat(mount("ldap").needsNoCatalogEntry()).isFalse();
  }

  private static Mount mount(String type) {
    return new Mount(
        "core/mounts",
        JsonParser.parseString(
                "{\"path\": \"a/\", \"uuid\": \"7\", \"type\": \"%s\"}".formatted(type))
            .getAsJsonObject());
  }
}
