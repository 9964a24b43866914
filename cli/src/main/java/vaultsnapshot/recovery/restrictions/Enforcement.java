package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.util.List;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A login MFA enforcement.
 *
 * @param fields its targets and methods, under the names that they have in Vault's API
 */
record Enforcement(FullPath path, String namespace, JsonObject fields) {
  boolean lists(Identity identity) {
    String field = identity.isEntity() ? "identity_entity_ids" : "identity_group_ids";
    return Json.textList(fields, field).contains(identity.id());
  }

  boolean covers(NamespacedMount authMethod) {
    return Json.textList(fields, "auth_method_accessors").contains(authMethod.accessor())
        || Json.textList(fields, "auth_method_types").contains(authMethod.tableEntry().type());
  }

  List<String> methodIds() {
    return Json.textList(fields, "mfa_method_ids");
  }

  FullPath pathOfMethod(String id) {
    return FullPath.of(namespace, "identity/mfa/method/" + id);
  }

  /** Returns only the path, so that logs never contain the cluster's data. */
  @Override
  public String toString() {
    return path.text();
  }
}
