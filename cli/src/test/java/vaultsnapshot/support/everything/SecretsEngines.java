package vaultsnapshot.support.everything;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/** Secrets engines of each type, with their data. */
final class SecretsEngines {
  private static final String PLAINTEXT = "aGVsbG8=";

  private static final List<String> ENCRYPTING_TYPES =
      List.of("aes128-gcm96", "aes256-gcm96", "chacha20-poly1305", "rsa-2048");

  private static final List<String> SIGNING_TYPES =
      List.of("ed25519", "ecdsa-p256", "ecdsa-p384", "ecdsa-p521", "rsa-2048");

  private final ClusterData data;

  private SecretsEngines(ClusterData data) {
    this.data = data;
  }

  static void create(ClusterData data, PostgresServer database) {
    SecretsEngines engines = new SecretsEngines(data);
    engines.kvVersion1();
    engines.kvVersion2();
    engines.transit();
    engines.pki();
    engines.ssh();
    engines.totp();
    engines.database(database);
    engines.cloudsAndBrokers();
  }

  /** Each of these keys takes seconds. */
  static void addLargeRsaKeys(ClusterData data) {
    List.of("rsa-3072", "rsa-4096").forEach(new SecretsEngines(data)::encryptingKey);
  }

  private void mount(String path, String type) {
    data.write("sys/mounts/" + path, "{'type':'" + type + "'}");
  }

  private void kvVersion1() {
    data.write(
        "sys/mounts/kv1",
        """
        {'type':'kv','options':{'version':'1'},'local':true,'description':'local and tuned',
         'config':{'default_lease_ttl':'1h','max_lease_ttl':'2h','listing_visibility':'unauth',
          'audit_non_hmac_request_keys':['a'],'audit_non_hmac_response_keys':['b'],
          'passthrough_request_headers':['X-Test'],'allowed_response_headers':['X-Test']}}\
        """);
    data.write("kv1/app/db", "{'password':'old','ttl':'1h'}");
    data.write("kv1/numbers", "{'big':1234567890123456789,'exact':12345678901234567890,'e':1.50}");
    data.write("kv1/Capitals%20and%20blanks%20", "{'value':'Ünïcode'}");
    data.write("kv1/app", "{'value':'beside a folder'}");
  }

  private void kvVersion2() {
    data.write("sys/mounts/kv2", "{'type':'kv','options':{'version':'2'}}");
    Waiting.until("KV v2 answers", Duration.ofSeconds(30), () -> data.answers("kv2/config"));
    data.write("kv2/config", "{'max_versions':5,'delete_version_after':'8760h'}");
    for (int version = 1; version <= 3; version++) {
      data.send("kv2/data/app/db", "{'data':{'password':'" + version + "'}}");
      data.shows("kv2/data/app/db?version=" + version);
    }
    data.send("kv2/delete/app/db", "{'versions':[1]}");
    data.send("kv2/destroy/app/db", "{'versions':[2]}");
    data.write("kv2/metadata/app/db", "{'max_versions':7,'custom_metadata':{'owner':'Team A'}}");
    data.write("kv2/metadata/without-versions", "{'max_versions':7}");
    data.write("kv2/data/empty", "{'data':null}");
    data.write("kv2/data/numbers", "{'data':{'big':1234567890123456789}}");
    data.write("kv2/data/Capitals%20and%20blanks%20", "{'data':{'value':'Ünïcode'}}");
  }

  private void transit() {
    mount("transit", "transit");
    // RSA keys take seconds each, so only the root namespace gets them.
    boolean withRsa = data.namespace().isEmpty();
    ENCRYPTING_TYPES.stream()
        .filter(type -> withRsa || !type.startsWith("rsa"))
        .forEach(this::encryptingKey);
    SIGNING_TYPES.forEach(this::signingKey);
    if (!data.isVault()) {
      encryptingKey("xchacha20-poly1305");
    }
    data.write("transit/keys/hmac", "{'type':'hmac','key_size':32}");
    data.returns("transit/keys/hmac", "transit/hmac/hmac", "{'input':'" + PLAINTEXT + "'}", "hmac");
    encryptingKey("aes256-gcm96", "rotated");
    data.send("transit/keys/rotated/rotate", "{}");
    data.send(
        "transit/keys/rotated/config", "{'min_encryption_version':2,'deletion_allowed':true}");
    if (withRsa) {
      // This request creates an RSA-4096 key.
      data.shows("transit/wrapping_key");
    }
  }

  private void encryptingKey(String type) {
    encryptingKey(type, type);
  }

  private void encryptingKey(String type, String name) {
    data.write("transit/keys/" + name, "{'type':'" + type + "','exportable':true}");
    String ciphertext =
        data.send("transit/encrypt/" + name, "{'plaintext':'" + PLAINTEXT + "'}")
            .text("ciphertext");
    String body = "{'ciphertext':'" + ciphertext + "'}";
    data.returns("transit/keys/" + name, "transit/decrypt/" + name, body, "plaintext");
  }

  private void signingKey(String type) {
    String name = "signing-" + type;
    data.write("transit/keys/" + name, "{'type':'" + type + "'}");
    String signature =
        data.send("transit/sign/" + name, "{'input':'" + PLAINTEXT + "'}").text("signature");
    String body = "{'input':'" + PLAINTEXT + "','signature':'" + signature + "'}";
    data.returns("transit/keys/" + name, "transit/verify/" + name, body, "valid");
    data.works("transit/keys/" + name, "transit/sign/" + name, "{'input':'" + PLAINTEXT + "'}");
  }

  private void pki() {
    mount("pki", "pki");
    data.write("pki/config/urls", "{'issuing_certificates':['https://ca.example.com/ca']}");
    data.write("pki/config/crl", "{'expiry':'48h'}");
    for (String name : List.of("first", "second")) {
      String body =
          "{'common_name':'%s','issuer_name':'%s','key_name':'%s','key_type':'ec'}"
              .formatted(name, name, name);
      data.send("pki/root/generate/internal", body);
      data.shows("pki/issuer/" + name);
      data.shows("pki/key/" + name);
      String role = "{'allow_any_name':true,'key_type':'ec','max_ttl':'1h','issuer_ref':'%s'}";
      data.write("pki/roles/" + name, role.formatted(name));
      data.returns("pki/issuer/" + name, "pki/issue/" + name, "{'common_name':'a'}", "issuing_ca");
    }
    String request =
        data.send(
                "pki/intermediate/generate/internal",
                "{'common_name':'pending','key_name':'pending','key_type':'ec'}")
            .text("csr");
    data.shows("pki/key/pending");
    data.shows("pki/config/issuers");
    String certificate =
        data.send("pki/issuer/first/sign-intermediate", "{'csr':'" + request + "'}")
            .text("certificate");
    data.works(
        "pki/key/pending", "pki/intermediate/set-signed", "{'certificate':'" + certificate + "'}");
  }

  private void ssh() {
    mount("ssh", "ssh");
    data.send("ssh/config/ca", "{'generate_signing_key':true,'key_type':'ed25519'}");
    data.showsField("ssh/config/ca", "public_key");
    data.showsField("ssh/roles/user", "allowed_users");
    data.send(
        "ssh/roles/user",
        "{'key_type':'ca','allow_user_certificates':true,'allowed_users':'*','ttl':'1h'}");
    // An Ed25519 key with 32 zero bytes.
    byte[] key = new byte[51];
    System.arraycopy(new byte[] {0, 0, 0, 11}, 0, key, 0, 4);
    System.arraycopy("ssh-ed25519".getBytes(US_ASCII), 0, key, 4, 11);
    key[18] = 32;
    data.works(
        "ssh/config/ca",
        "ssh/sign/user",
        "{'valid_principals':'ann','public_key':'ssh-ed25519 "
            + Base64.getEncoder().encodeToString(key)
            + "'}");
  }

  private void totp() {
    mount("totp", "totp");
    // With this period, the code doesn't change before 2033.
    data.write(
        "totp/keys/phone",
        "{'key':'GEZDGNBVGY3TQOJQ','issuer':'Example','account_name':'ann','period':1000000000}");
    data.returns(
        "totp/keys/phone", api -> api.get(data.namespace() + "totp/code/phone").text("code"));
  }

  private void database(PostgresServer server) {
    mount("database", "database");
    data.write(
        "database/config/postgresql",
        """
        {'plugin_name':'postgresql-database-plugin','allowed_roles':'*','connection_url':'%s',
         'username':'%s','password':'%s'}\
        """
            .formatted(
                server.connectionUrl(), PostgresServer.ADMINISTRATOR, PostgresServer.PASSWORD));
    data.write(
        "database/roles/app",
        """
        {'db_name':'postgresql','default_ttl':'1h','max_ttl':'24h','creation_statements':
         ['CREATE ROLE "{{name}}" LOGIN PASSWORD \\'{{password}}\\'']}\
        """);
    String credentials = data.namespace() + "database/creds/app";
    data.works("database/roles/app", api -> api.get(credentials).isSuccess());
    BaoAnswer lease = data.admin().get(credentials);
    String password = lease.text("password");
    String dynamicUser = lease.text("username");
    data.works("database/creds/app", _ -> server.accepts(dynamicUser, password));
    String id = lease.body().get("lease_id").getAsString();
    data.works("database/creds/app", "sys/leases/lookup", "{'lease_id':'" + id + "'}");
    String user = "static" + data.namespace().replace("/", "");
    server.query("CREATE ROLE " + user + " LOGIN PASSWORD 'first'");
    data.write(
        "database/static-roles/fixed",
        "{'db_name':'postgresql','username':'" + user + "','rotation_period':'24h'}");
    data.shows("database/static-creds/fixed");
  }

  /** Engines that need no connection until somebody asks for credentials. */
  private void cloudsAndBrokers() {
    data.builtIn("secret").stream()
        .filter(type -> !List.of("kv", "transit", "pki", "ssh", "totp").contains(type))
        .forEach(type -> mount("empty-" + type, type));
  }
}
