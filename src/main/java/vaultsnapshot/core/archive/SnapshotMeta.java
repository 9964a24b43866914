package vaultsnapshot.core.archive;

import com.google.gson.JsonObject;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;

/**
 * The content of {@code meta.json}, which the Raft library calls SnapshotMeta.
 *
 * @param version the version of the format
 * @param id the server's name for the snapshot; a restore ignores it
 * @param index the index of the last Raft log entry in the snapshot, at least 1
 * @param term the Raft term of that entry, at least 1
 * @param addresses the host and port of each member of the cluster, for traffic between nodes
 */
public record SnapshotMeta(
    long version, String id, long index, long term, long stateSizeBytes, Set<String> addresses) {
  /** The only version of the snapshot format that Vault and OpenBao have ever written. */
  static final long KNOWN_VERSION = 1;

  static SnapshotMeta parse(String text) throws DamagedArchiveException {
    JsonObject json =
        Json.parseObject(text)
            .orElseThrow(() -> new DamagedArchiveException("meta.json isn't a JSON object"));
    return new SnapshotMeta(
        requirePositiveNumber(json, "Version"),
        Json.escapedText(json, "ID")
            .orElseThrow(() ->
                new DamagedArchiveException(
                    "its metadata is invalid (ID in meta.json isn't a string)")),
        requirePositiveNumber(json, "Index"),
        requirePositiveNumber(json, "Term"),
        requirePositiveNumber(json, "Size"),
        parseNodeAddresses(json));
  }

  private static Set<String> parseNodeAddresses(JsonObject json) {
    return Json.objects(Json.objectOrEmpty(json, "Configuration"), "Servers").stream()
        .flatMap(server -> Json.escapedText(server, "Address").stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  private static long requirePositiveNumber(JsonObject json, String name)
      throws DamagedArchiveException {
    return Json.wholeNumber(json, name)
        .filter(number -> number >= 1)
        .orElseThrow(() ->
            new DamagedArchiveException(
                "its metadata is invalid (" + name + " in meta.json isn't a positive integer)"));
  }
}
