package vaultsnapshot.support.everything;

import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;

/** Writes data into a cluster, and remembers how to find it in another one. */
final class ClusterData {
  /** These change without a request, or describe the server and not the data. */
  private static final Set<String> CHANGING =
      Set.of(
          "ttl",
          "last_login_time",
          "running_plugin_version",
          "deprecation_status",
          "modify_index",
          "restore_info",
          "modified");

  /** Only one product shows these. The tests leave them at their defaults. */
  private static final Set<String> OF_ONE_PRODUCT =
      Set.of(
          "created_by",
          "deleted_by",
          "last_updated_by",
          "current_metadata_version",
          "max_crl_entries",
          "not_after_bound",
          "not_before_bound",
          "serial_number_source",
          "group_by",
          "authorization_code",
          "verify_connection",
          "ocsp_max_retries",
          "status",
          "callback_mode");

  private final BaoApi admin;
  private final String namespace;
  private final boolean isVault;
  private final List<Supplier<Check>> checks;

  ClusterData(BaoApi admin) {
    this(
        admin,
        "",
        // Only HashiCorp Vault has this field.
        admin.get("sys/health").body().has("enterprise"),
        new ArrayList<>());
  }

  private ClusterData(
      BaoApi admin, String namespace, boolean isVault, List<Supplier<Check>> checks) {
    this.admin = admin;
    this.namespace = namespace;
    this.isVault = isVault;
    this.checks = checks;
  }

  /** Returns a view in which all paths are in a namespace, such as {@code team/}. */
  ClusterData in(String inner) {
    return new ClusterData(admin, inner, isVault, checks);
  }

  boolean isVault() {
    return isVault;
  }

  BaoApi admin() {
    return admin;
  }

  String namespace() {
    return namespace;
  }

  boolean answers(String path) {
    return admin.statusOf(namespace + path).equals(Optional.of(200));
  }

  /** Returns the accessor of a login method. */
  String accessor(String method) {
    return admin.get(namespace + "sys/auth/" + method).text("accessor");
  }

  /** Returns the types that the server itself contains. */
  List<String> builtIn(String kind) {
    return admin.list("sys/plugins/catalog/" + kind);
  }

  /** Sends data that the API doesn't show again. */
  BaoAnswer send(String path, String body) {
    return admin.post(namespace + path, json(body));
  }

  /** Writes data. Another cluster must show the same at this path. */
  BaoAnswer write(String path, String body) {
    BaoAnswer answer = send(path, body);
    shows(path);
    return answer;
  }

  /** Another cluster must answer a GET request in the same way. */
  void shows(String path) {
    // The data can still change until the cluster is complete.
    checks.add(() -> check(path, api -> show(api, namespace + path)));
  }

  /**
   * Another cluster must show the same value in one field. Its other fields depend on the product.
   */
  void showsField(String path, String field) {
    returns(path, api -> api.get(namespace + path).data().get(field).toString());
  }

  private static String show(BaoApi api, String path) {
    BaoAnswer answer = api.call("GET", path, Optional.empty());
    // Deleted versions of secrets have the status 404, but also data.
    return normalized(answer.body().has("data") ? answer.body() : api.get(path).body());
  }

  /** Another cluster must return the same field in its answer to this request. */
  void returns(String dataPath, String path, String body, String field) {
    returns(dataPath, api -> api.post(namespace + path, json(body)).data().get(field).toString());
  }

  /** Another cluster must give the same answer. */
  void returns(String dataPath, Function<BaoApi, String> answer) {
    checks.add(() -> check(dataPath, answer));
  }

  /** Another cluster must accept this request. This cluster doesn't get it. */
  void works(String dataPath, String path, String body) {
    works(dataPath, api -> api.post(namespace + path, json(body)).isSuccess());
  }

  /** This condition must be true for another cluster. */
  void works(String dataPath, Predicate<BaoApi> use) {
    checks.add(() -> new Check(namespace + dataPath, "true", api -> "" + use.test(api)));
  }

  private Check check(String path, Function<BaoApi, String> answer) {
    return new Check(dataPath(path), answer.apply(admin), answer);
  }

  /** The settings of a mount belong to the mount. */
  private String dataPath(String path) {
    return namespace
        + path.replaceFirst("^sys/(mounts/|(?=auth/))", "").replace("static-creds", "static-roles");
  }

  /** Returns all checks with what this cluster answers now. */
  List<Check> checks() {
    return checks.stream().map(Supplier::get).toList();
  }

  /**
   * Sorts the content of an answer, and removes empty values. Where one product shows an empty
   * value, the other often shows nothing.
   */
  private static String normalized(JsonObject body) {
    JsonElement data = body.get("data");
    return normalized(data == null || data.isJsonNull() ? body : data)
        .map(JsonElement::toString)
        .orElse("nothing");
  }

  private static Optional<JsonElement> normalized(JsonElement value) {
    return switch (value) {
      case JsonObject object -> {
        JsonObject sorted = new JsonObject();
        for (Map.Entry<String, JsonElement> entry : new TreeMap<>(object.asMap()).entrySet()) {
          if (!CHANGING.contains(entry.getKey()) && !OF_ONE_PRODUCT.contains(entry.getKey())) {
            normalized(entry.getValue()).ifPresent(inner -> sorted.add(entry.getKey(), inner));
          }
        }
        yield sorted.isEmpty() ? Optional.empty() : Optional.of(sorted);
      }
      case JsonArray array -> {
        JsonArray sorted = new JsonArray();
        array.asList().stream()
            .flatMap(inner -> normalized(inner).stream())
            .sorted(Comparator.comparing(JsonElement::toString))
            .forEach(sorted::add);
        yield sorted.isEmpty() ? Optional.empty() : Optional.of(sorted);
      }
      case JsonPrimitive primitive
          when !Set.of("", "0", "false").contains(primitive.getAsString()) ->
          Optional.of(primitive);
      default -> Optional.empty();
    };
  }
}
