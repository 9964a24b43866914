package vaultsnapshot.support.everything;

/** Entities, groups, the OIDC provider, and multi-factor authentication. */
public final class Identities {
  private final ClusterData data;

  private Identities(ClusterData data) {
    this.data = data;
  }

  static void create(ClusterData data) {
    Identities identities = new Identities(data);
    identities.entitiesAndGroups();
    identities.oidc();
    identities.loginMfa();
  }

  private void entitiesAndGroups() {
    String entity =
        data.write("identity/entity/name/ann", "{'metadata':{'team':'a'},'policies':['default']}")
            .text("id");
    data.send(
        "identity/entity-alias",
        "{'name':'ann','canonical_id':'%s','mount_accessor':'%s'}"
            .formatted(entity, data.accessor("userpass")));
    data.write(
        "identity/group/name/team",
        "{'policies':['default'],'member_entity_ids':['" + entity + "']}");
    String external = data.write("identity/group/name/outside", "{'type':'external'}").text("id");
    data.send(
        "identity/group-alias",
        "{'name':'admins','canonical_id':'%s','mount_accessor':'%s'}"
            .formatted(external, data.accessor("userpass")));
  }

  private void oidc() {
    data.write("identity/oidc/config", "{'issuer':'https://vault.example.com'}");
    data.write("identity/oidc/key/app", "{'allowed_client_ids':['*']}");
    data.write("identity/oidc/role/app", "{'key':'app'}");
    data.write("identity/oidc/scope/groups", "{'template':'{}'}");
    data.write("identity/oidc/assignment/all", "{'group_ids':['*'],'entity_ids':['*']}");
    data.write(
        "identity/oidc/client/web",
        "{'key':'app','assignments':['all'],'redirect_uris':['https://web.example.com']}");
    data.write(
        "identity/oidc/provider/main",
        "{'issuer':'https://vault.example.com','allowed_client_ids':['*']}");
    data.shows("identity/oidc/provider/main/.well-known/keys");
  }

  private void loginMfa() {
    String method = data.send("identity/mfa/method/totp", "{'issuer':'Example'}").text("method_id");
    data.shows("identity/mfa/method/totp/" + method);
    data.write(
        "identity/mfa/login-enforcement/people",
        "{'mfa_method_ids':['%s'],'auth_method_accessors':['%s']}"
            .formatted(method, data.accessor("empty-userpass")));
  }
}
