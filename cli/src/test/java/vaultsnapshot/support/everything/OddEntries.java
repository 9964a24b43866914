package vaultsnapshot.support.everything;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.List;
import vaultsnapshot.support.servers.Waiting;

/**
 * Entries that Vault accepts, and that a program easily gets wrong. They need the engines of {@link
 * SecretsEngines}.
 */
final class OddEntries {
  private OddEntries() {}

  static void create(ClusterData data) {
    String value = "{'lines':'a\\r\\nb\\u0000','nested':{'list':[1,null,true]},'':'no name'}";
    for (String name :
        List.of("$(id)%20'a'", "a%3Fb%23c%2520", "u%CC%88", "%C3%BC", "data/config")) {
      data.write("kv1/odd/" + name, value);
      data.write("kv2/data/odd/" + name, "{'data':" + value + "}");
    }
    String policy = "sys/policies/acl/Typed-With-Capitals";
    data.send(policy, "{'policy':'# Only a comment'}");
    data.returns(policy, api -> api.get(data.namespace() + policy).data().get("policy").toString());
    data.write("transit/keys/trimmed", "{}");
    data.send("transit/keys/trimmed/rotate", "{}");
    data.send(
        "transit/keys/trimmed/config", "{'min_decryption_version':2,'min_encryption_version':2}");
    data.send("transit/keys/trimmed/trim", "{'min_available_version':2}");
    data.send("pki/config/issuers", "{'default':'second'}");
    data.returns(
        "pki/issuer/second",
        api ->
            api.get(data.namespace() + "pki/issuer/default").data().get("issuer_name").toString());
    data.send("pki/keys/generate/internal", "{'key_type':'ec'}");
    JsonObject issuer = data.admin().get(data.namespace() + "pki/issuer/first").data();
    data.send(
        "pki/roles/by-id",
        "{'allow_any_name':true,'key_type':'ec','max_ttl':'1h','issuer_ref':%s}"
            .formatted(issuer.get("issuer_id")));
    data.returns("pki/roles/by-id", "pki/issue/by-id", "{'common_name':'a'}", "issuing_ca");
    upgradedEngine(data);
  }

  private static void upgradedEngine(ClusterData data) {
    data.write("sys/mounts/upgraded", "{'type':'kv','options':{'version':'1'}}");
    data.send("upgraded/app", "{'password':'old'}");
    data.send("sys/mounts/upgraded/tune", "{'options':{'version':'2'}}");
    Waiting.until(
        "the upgrade to KV v2", Duration.ofSeconds(30), () -> data.answers("upgraded/data/app"));
    data.shows("upgraded/data/app");
  }
}
