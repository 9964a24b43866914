package vaultsnapshot.support.everything;

import java.time.Duration;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.backends.LocalIssuer;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/** Login methods of each type, with their users and roles, and tokens. */
final class LoginMethods {
  private final ClusterData data;

  private LoginMethods(ClusterData data) {
    this.data = data;
  }

  static void create(ClusterData data) {
    LoginMethods methods = new LoginMethods(data);
    methods.userpass();
    methods.approle();
    methods.cert();
    methods.jwt();
    methods.kubernetes();
    if (data.isVault()) {
      methods.ldap();
    }
    methods.others();
    methods.tokens();
  }

  private void enable(String type) {
    data.write("sys/auth/" + type, "{'type':'" + type + "'}");
  }

  private void userpass() {
    data.write(
        "sys/auth/userpass",
        "{'type':'userpass','description':'tuned','config':{'default_lease_ttl':'30m'}}");
    data.write("auth/userpass/users/ann", "{'password':'secret','token_policies':['default']}");
    data.works("auth/userpass/users/ann", "auth/userpass/login/ann", "{'password':'secret'}");
  }

  private void approle() {
    enable("approle");
    String role = "auth/approle/role/app";
    data.write(role, "{'token_policies':['default'],'secret_id_ttl':'24h'}");
    data.write(role + "/role-id", "{'role_id':'chosen'}");
    BaoAnswer secret = data.send(role + "/secret-id", "{'metadata':'{\"host\":\"a\"}'}");
    data.works(
        role,
        "auth/approle/login",
        "{'role_id':'chosen','secret_id':'" + secret.text("secret_id") + "'}");
  }

  private void cert() {
    enable("cert");
    String pem = new LocalCa().pem();
    data.write("auth/cert/certs/web", "{'certificate':'" + pem + "','allowed_common_names':['a']}");
  }

  private void jwt() {
    enable("jwt");
    LocalIssuer issuer = new LocalIssuer();
    String key = issuer.publicKeyPem();
    data.write("auth/jwt/config", "{'jwt_validation_pubkeys':['" + key + "']}");
    data.write(
        "auth/jwt/role/ci",
        "{'role_type':'jwt','user_claim':'sub','bound_audiences':['%s']}"
            .formatted(LocalIssuer.AUDIENCE));
    data.works(
        "auth/jwt/role/ci",
        "auth/jwt/login",
        "{'role':'ci','jwt':'" + issuer.token("ci", Duration.ofHours(1)) + "'}");
  }

  private void kubernetes() {
    enable("kubernetes");
    data.write(
        "auth/kubernetes/config",
        "{'kubernetes_host':'https://k8s.example.com','kubernetes_ca_cert':'%s'}"
            .formatted(new LocalCa().pem()));
    data.write(
        "auth/kubernetes/role/app",
        "{'bound_service_account_names':['app'],'bound_service_account_namespaces':['a'],'audience':'a'}");
  }

  private void ldap() {
    enable("ldap");
    data.write("auth/ldap/config", "{'url':'ldap://ldap.example.com','userdn':'ou=people'}");
    data.write("auth/ldap/groups/admins", "{'policies':['default']}");
  }

  /** Methods that need no connection until somebody logs in. */
  private void others() {
    data.builtIn("auth")
        .forEach(type -> data.write("sys/auth/empty-" + type, "{'type':'" + type + "'}"));
  }

  private void tokens() {
    data.write("auth/token/roles/app", "{'allowed_policies':['default'],'orphan':true}");
    token("child", "auth/token/create", "{'ttl':'24h'}");
    token("orphan", "auth/token/create-orphan", "{'ttl':'24h'}");
    token("periodic", "auth/token/create", "{'period':'24h'}");
    token("batch", "auth/token/create", "{'type':'batch','ttl':'24h'}");
  }

  private void token(String name, String path, String settings) {
    String body = settings.replace("{", "{'policies':['default'],");
    String token = data.send(path, body).token();
    data.works(
        "auth/token/create/" + name,
        api -> api.withToken(token).get(data.namespace() + "auth/token/lookup-self").isSuccess());
  }
}
