package vaultsnapshot.support.everything;

/** Policies, quotas, audit devices and other settings of the whole cluster. */
final class SystemSettings {
  private SystemSettings() {}

  static void create(ClusterData data) {
    data.showsField("sys/policies/acl/reader", "policy");
    data.send("sys/policies/acl/reader", "{'policy':'path \"kv1/*\" { capabilities = [] }'}");
    data.write(
        "sys/policies/password/long",
        "{'policy':'length = 30\nrule \"charset\" { charset = \"abc\" }'}");
    data.write("sys/quotas/rate-limit/all", "{'rate':1000000}");
    data.write("sys/config/cors", "{'allowed_origins':['https://web.example.com']}");
    data.write("sys/config/auditing/request-headers/X-Test", "{'hmac':true}");
    data.write("sys/config/ui/headers/X-Custom", "{'values':['a']}");
    data.write("sys/rotate/config", "{'max_operations':2000000000}");
    if (data.isVault()) {
      data.send("sys/audit/file", "{'type':'file','options':{'file_path':'discard'}}");
    }
    // OpenBao has the device if its configuration file does.
    data.returns("sys/audit/file", api -> "" + api.get("sys/audit").data().has("file/"));
  }
}
