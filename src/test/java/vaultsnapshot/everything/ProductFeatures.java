package vaultsnapshot.everything;

/** Data that only one of the two products can hold. */
final class ProductFeatures {
  private ProductFeatures() {}

  static void create(ClusterData data) {
    String capability = data.isVault() ? "subscribe" : "scan";
    data.write(
        "sys/policies/acl/special",
        "{'policy':'path \"kv1/*\" { capabilities = [\"%s\"] }'}".formatted(capability));
    data.write(
        "database/config/special",
        data.isVault()
            ? "{'plugin_name':'mongodb-database-plugin','verify_connection':false,'connection_url':'mongodb://127.0.0.1:1'}"
            : "{'plugin_name':'valkey-database-plugin','verify_connection':false,'host':'127.0.0.1','port':1,'username':'vault','password':'secret'}");
    data.works("database/config/special", "database/config/special", "{'verify_connection':false}");
    if (data.isVault()) {
      return;
    }
    data.write(
        "sys/policies/acl/ending", "{'policy':'path \"a\" { capabilities = [] }','ttl':'24h'}");
    data.write("transit/keys/ending", "{}");
    data.admin().delete("transit/keys/ending/soft-delete");
    data.write("transit/keys/mldsa", "{'type':'mldsa-44'}");
    data.send("ssh/issuers/import/second", "{'generate_signing_key':true,'key_type':'ed25519'}");
    data.shows("ssh/issuer/second");
    data.write(
        "ssh/roles/second",
        "{'key_type':'ca','allow_user_certificates':true,'issuer_ref':'second'}");
    data.write("auth/jwt/cel/role/ci", "{'cel_program':{'expression':'false'}}");
  }
}
