package vaultsnapshot.recovery.snapshot.edit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.products.ListPermissionCheck;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.recovery.snapshot.products.ProductDifferences;
import vaultsnapshot.recovery.snapshot.products.ProductDifferences.Option;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.Rewrites;

/**
 * Compares {@link ProductDifferences} with both servers. A new version with a new option fails
 * here.
 */
@Tag("vault")
final class ProductOptionsIT {
  private static final List<String> ENGINES =
      List.of("pki", "ssh", "transit", "totp", "database", "kubernetes", "rabbitmq", "kv");
  private static final List<String> METHODS =
      List.of("approle", "cert", "jwt", "kubernetes", "userpass");

  /** The options whose loss changes nothing, or that something else takes care of. */
  private static final Pattern WITHOUT_LOSS =
      Pattern.compile(
          String.join(
              "|",
              // They belong to one request, and aren't stored.
              "(auth/jwt/oidc/callback|sys/(init|internal|raw|rekey)|totp/code)\\S* .*",
              ".* (after|limit|exclude_deleted|cas|metadata_cas|dr_operation_token|skip_jwks_validation)",
              // They tune the server's own work, or remove a question from a login in the browser.
              ".* (ocsp_max_retries|role_cache_size|page_size|m.._startup_backoff_duration|max_crl_entries|poll_interval|oidc_disable_confirmation)",
              // They work only in Vault Enterprise.
              "database/config/\\* (disable_automated_rotation|rotation_.*)",
              "pki/config/auto-tidy (.*queue.*|tidy_(cert_metadata|cmpv2_nonce_store|cross_cluster_revoked_certs))",
              "pki/config/crl (cross_cluster_revocation|unified_crl.*)",
              "sys/quotas/rate-limit/\\* (group_by|secondary_rate)",
              "identity/.* (external_id|issuer|scim_client_id|enable_self_enrollment)",
              ".* (self_managed_password|.*managed_key.*|hybrid_key_type_.*|parameter_set|identity_token_key|delegated_auth_accessors|entropy_source)",
              // ProductConversion converts them, or leaves out and names their items.
              "database/static-roles/\\* rotation_(schedule|window)",
              "(ssh/.* issuer_(name|ref)|transit/keys/\\* external_key_ref|sys/namespaces/.*)",
              // The command asks each engine after the restore.
              "sys/plugins/catalog/.*",
              // Other names of options in the table.
              "(sys/policy/\\* .*|sys/policies/acl/\\* ttl)"));

  /** How to switch on each option: its path, and the request. */
  private static final Map<Product, String> SAMPLES =
      Map.of(
          Product.VAULT,
          """
          auth/approle/role/a {'alias_metadata':{'a':'b'}}
          auth/cert/certs/a {'certificate':'CERTIFICATE','allowed_organizations':'a','ocsp_this_update_max_age':'1h','alias_metadata':{'a':'b'}}
          auth/cert/config {'enable_metadata_on_failures':true}
          auth/jwt/config {'jwks_pairs':[{'jwks_url':'JWKS_URL'}],'unsupported_critical_cert_extensions':['1.2.3']}
          auth/jwt/role/a {'role_type':'jwt','user_claim':'a','bound_subject':'a','alias_metadata':{'a':'b'}}
          auth/kubernetes/config {'kubernetes_host':'https://127.0.0.1:1','kubernetes_ca_cert':'CERTIFICATE','use_annotations_as_alias_metadata':true}
          auth/kubernetes/role/a {'bound_service_account_names':'a','bound_service_account_namespaces':'a','alias_metadata':{'a':'b'}}
          auth/userpass/users/a {'password':'a','alias_metadata':{'a':'b'}}
          pki/config/acme {'challenge_excluded_ip_ranges':'10.0.0.0/8','challenge_permitted_ip_ranges':'10.0.0.0/7','max_ttl':'1h'}
          sys/mounts/longer {'type':'pki','config':{'trim_request_trailing_slashes':true}}
          longer/config/acme {'max_ttl':'9000h'}
          pki/root/generate/internal {'common_name':'a','issuer_name':'a','key_type':'ec'}
          pki/issuer/a {'issuer_name':'a','leaf_not_after_behavior':'always_enforce_err'}
          pki/roles/a {'serial_number_source':'json','allowed_domains_template':true}
          ssh/roles/a {'key_type':'ca','allow_user_certificates':true,'allowed_users_template':true}
          sys/quotas/config {'absolute_rate_limit_exempt_paths':['a']}
          database/config/a {'plugin_name':'postgresql-database-plugin','verify_connection':false,'connection_url':'postgresql://127.0.0.1:1','tls_ca':'CERTIFICATE'}
          sys/policies/acl/a {'policy':'path "a" { denied_parameters = { a = ["b"] } allowed_parameters = { b = ["c"] } }'}
          sys/policies/acl/b {'policy':'path "a" { control_group = { factor "a" { identity { group_names = ["a"] approvals = 1 } } } }'}
          sys/policies/acl/c {'policy':'path "a/+" { capabilities = ["deny"] }'}
          """,
          Product.OPENBAO,
          """
          auth/approle/role/a {'token_strictly_bind_ip':true}
          auth/cert/certs/a {'certificate':'CERTIFICATE','token_strictly_bind_ip':true}
          auth/jwt/config {'jwks_url':'https://127.0.0.1:1','skip_jwks_validation':true,'override_allowed_server_names':['a']}
          auth/jwt/role/a {'role_type':'jwt','user_claim':'a','bound_subject':'a','token_strictly_bind_ip':true,'callback_mode':'device','oauth2_metadata':['id_token'],'token_policies_template_claims':true}
          auth/kubernetes/role/a {'bound_service_account_names':'a','bound_service_account_namespaces':'a','token_strictly_bind_ip':true}
          auth/userpass/users/a {'password':'a','token_strictly_bind_ip':true}
          identity/oidc/client/a {'authorization_code':false,'client_credentials':true}
          pki/roles/a {'allowed_ip_sans_cidr':'10.0.0.0/8','not_after_bound':'forbid','not_before_bound':'forbid','not_before':'2030-01-01T00:00:00Z','allowed_domains_template':true}
          pki/config/crl {'allow_expired_cert_revocation':true}
          pki/config/auto-tidy {'revoked_safety_buffer':'1h','tidy_invalid_certs':true}
          ssh/roles/a {'key_type':'ca','allow_user_certificates':true,'allowed_users_template':true}
          kv/config {'metadata_cas_required':true}
          sys/config/cors {'allowed_origins':'https://a.example','allow_credentials':true}
          sys/policies/acl/a {'policy':'path "{{identity.entity.name}}" { capabilities = ["read"] }','ttl':'1h','cas_required':true,'cas':-1}
          sys/policies/acl/b {'policy':'path "a" { control_group = { ttl = "1h" factor "a" { controlled_capabilities = ["read"] identity { group_names = ["a"] approvals = 1 } } } }'}
          sys/policies/acl/c {'policy':'path "a/*" { capabilities = ["deny"] } path "b" { allowed_parameters = { b = ["c"] } }'}
          transit/keys/a {}
          """);

  /** The fields of the samples that the servers require. */
  private static final Pattern REQUIRED =
      Pattern.compile(
          "certificate|role_type|user_claim|bound_s.*|password|key_type|allow_user_certificates");

  private static final String CERTIFICATE = new LocalCa().pem();

  /** Vault fetches the keys of an issuer before it stores their address. */
  private static HttpServer keyServer;

  @TempDir private static Path folder;
  private static final Map<Product, Map<String, Set<String>>> DESCRIBED =
      new EnumMap<>(Product.class);
  private static final Map<Product, UnsealedSnapshot> ORDINARY = new EnumMap<>(Product.class);
  private static final Map<Product, UnsealedSnapshot> WITH_OPTIONS = new EnumMap<>(Product.class);

  /** The policies of {@link #listingPolicies} with which a server lists {@code ssh/roles/}. */
  private static final Map<Product, List<String>> LISTING = new EnumMap<>(Product.class);

  @BeforeAll
  static void askBothServers() throws IOException {
    keyServer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    keyServer.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write("{\"keys\":[]}".getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    keyServer.start();
    for (Product product : Product.values()) {
      try (LocalCluster cluster = LocalCluster.builder().product(product).start()) {
        BaoApi admin = cluster.admin();
        ENGINES.forEach(type ->
            admin.post("sys/mounts/" + type, Json.of("type", type.equals("kv") ? "kv-v2" : type)));
        METHODS.forEach(type -> admin.post("sys/auth/" + type, Json.of("type", type)));
        Map<String, Set<String>> options = options(admin.get("sys/internal/specs/openapi").body());
        // In OpenBao's whole description, this path has the options of another one.
        options.put(
            "auth/jwt/role/*",
            options(admin.get("auth/jwt/role/a?help=1").body().getAsJsonObject("openapi"))
                .get("role/*"));
        DESCRIBED.put(product, options);
        admin.awaitStatus("kv/config", 200);
        // With the values that the server chooses.
        SAMPLES
            .get(product)
            .lines()
            .filter(line ->
                line.matches(
                    "(auth/\\w+/(role|users|certs)|identity/oidc/client|(pki|ssh)/roles|transit/keys)/.*"))
            .forEach(line -> send(admin, line, REQUIRED.asMatchPredicate()));
        List.of(
                "pki/config/acme",
                "pki/config/crl",
                "pki/config/auto-tidy",
                "auth/cert/config",
                "sys/quotas/config")
            .forEach(admin::post);
        ORDINARY.put(product, snapshot(cluster));
        SAMPLES.get(product).lines().forEach(line -> send(admin, line, _ -> true));
        if (product == Product.OPENBAO) {
          admin.delete("transit/keys/a/soft-delete");
        }
        WITH_OPTIONS.put(product, snapshot(cluster));
        LISTING.put(product, policiesThatList(admin));
      }
    }
  }

  @AfterAll
  static void stop() {
    keyServer.stop(0);
  }

  @ParameterizedTest
  @EnumSource
  void tableHasEachOptionThatOnlyOneServerDescribes(Product product) {
    List<String> missing = new ArrayList<>();
    DESCRIBED
        .get(product)
        .forEach((path, options) -> {
          for (String option : options) {
            boolean common =
                DESCRIBED.get(other(product)).getOrDefault(path, options).contains(option);
            if (!common
                && !WITHOUT_LOSS.matcher(path + " " + option).matches()
                && table(product).stream().noneMatch(row -> describes(row, path, option))) {
              missing.add(path + " " + option);
            }
          }
        });
    assertThat(DESCRIBED.get(product)).hasSizeGreaterThan(80);
    assertThat(missing).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void eachOptionIsFoundWhereTheServerStoresIt(Product product) throws IOException {
    RewriteReport report = move(WITH_OPTIONS.get(product), product);
    assertThat(table(product))
        .filteredOn(row ->
            (row.widensAccessIfLost() ? report.widenedAccess() : report.skipped())
                .stream()
                    .noneMatch(line ->
                        line.contains("doesn't support " + row.name() + ", so")
                            && (row.kind().keyOrPrefix().isEmpty()
                                || line.matches(".*: .*" + place(row) + ".*"))))
        .extracting(row -> place(row) + " " + row.name())
        .isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void ordinaryMoveNamesNothing(Product product) throws IOException {
    RewriteReport report = move(ORDINARY.get(product), product);
    assertThat(List.of(report.widenedAccess(), report.skipped(), report.manualSteps()))
        .allMatch(List::isEmpty);
  }

  @ParameterizedTest
  @EnumSource
  void eachPolicyThatListsOnlyInTheTargetIsFound(Product target) {
    assertThat(LISTING.get(target))
        .filteredOn(policy -> !LISTING.get(other(target)).contains(policy))
        .hasSizeGreaterThan(5)
        .filteredOn(policy ->
            !ListPermissionCheck.mayAllowMoreIn(target == Product.OPENBAO, new PolicyText(policy)))
        .isEmpty();
  }

  /** Returns each pair of a rule that lists and one that doesn't. */
  private static List<String> listingPolicies() {
    List<String> paths =
        List.of(
            "*",
            "ssh/*",
            "ssh/ro*",
            "ssh/roles/*",
            "ssh/roles/+",
            "ssh/+",
            "ssh/+/",
            "ssh/+/*",
            "+/roles");
    String rules =
        "path \"%s\" { capabilities = [\"list\"] } path \"%s\" { capabilities = [\"read\"] }";
    return paths.stream()
        .flatMap(one -> paths.stream().map(two -> rules.formatted(one, two)))
        .toList();
  }

  private static List<String> policiesThatList(BaoApi admin) {
    JsonObject login = admin.post("auth/token/create", Json.of("policies", List.of("pair"))).auth();
    BaoApi client = admin.withToken(login.get("client_token").getAsString());
    List<String> listing = new ArrayList<>();
    for (String policy : listingPolicies()) {
      admin.post("sys/policies/acl/pair", Json.of("policy", policy));
      if (client.call("GET", "ssh/roles?list=true", Optional.empty()).isSuccess()) {
        listing.add(policy);
      }
    }
    return listing;
  }

  private static boolean describes(Option row, String path, String option) {
    boolean isPlace =
        row.kind().equals(ProductDifferences.MOUNT)
            ? path.endsWith("/tune")
            : row.kind().equals(ProductDifferences.KV)
                ? path.startsWith("kv/")
                : path.replace("*", "").matches(place(row));
    return isPlace && row.name().replaceFirst("=.*", "").equals(option);
  }

  private static String place(Option row) {
    String mount =
        Map.of("system", "sys", "pki", "(pki|longer)")
            .getOrDefault(row.kind().mountType(), row.kind().mountType());
    return "(auth/)?" + mount + "/" + row.kind().apiPath();
  }

  private static List<Option> table(Product product) {
    return product == Product.VAULT
        ? ProductDifferences.VAULT_ONLY
        : ProductDifferences.OPENBAO_ONLY;
  }

  private static Product other(Product product) {
    return product == Product.VAULT ? Product.OPENBAO : Product.VAULT;
  }

  private static RewriteReport move(UnsealedSnapshot snapshot, Product from) throws IOException {
    Plugin.Catalog plugins = name -> name.equals("secret/agent_registry") ? Set.of() : Set.of("");
    return Rewrites.prepare(
            snapshot, ORDINARY.get(other(from)), SnapshotRewriter.Purpose.MOVE, plugins)
        .report();
  }

  /** Returns the options of each path that can be written and read. */
  private static Map<String, Set<String>> options(JsonObject description) {
    Map<String, Set<String>> options = new TreeMap<>();
    JsonObject paths = description.getAsJsonObject("paths");
    for (String path : paths.keySet()) {
      JsonObject methods = paths.getAsJsonObject(path);
      Matcher schema =
          Pattern.compile("schemas/(\\w+)")
              .matcher(
                  Json.objectOrEmpty(Json.objectOrEmpty(methods, "post"), "requestBody")
                      .toString());
      if (methods.has("get") && schema.find()) {
        JsonObject request =
            description
                .getAsJsonObject("components")
                .getAsJsonObject("schemas")
                .getAsJsonObject(schema.group(1));
        options.put(
            path.substring(1).replaceAll("\\{\\w+}", "*"),
            Json.objectOrEmpty(request, "properties").keySet());
      }
    }
    return options;
  }

  private static void send(BaoApi admin, String sample, Predicate<String> fields) {
    String[] pathAndBody =
        sample
            .replace("CERTIFICATE", CERTIFICATE)
            .replace("JWKS_URL", "http://127.0.0.1:" + keyServer.getAddress().getPort())
            .split(" ", 2);
    JsonObject body = JsonParser.parseString(pathAndBody[1]).getAsJsonObject();
    body.keySet().removeIf(fields.negate());
    admin.post(pathAndBody[0], body);
  }

  private static UnsealedSnapshot snapshot(LocalCluster cluster) throws IOException {
    Path file = cluster.admin().snapshot(Files.createTempFile(folder, "cluster", ".snap"));
    return ChangedMounts.open(file, cluster);
  }
}
