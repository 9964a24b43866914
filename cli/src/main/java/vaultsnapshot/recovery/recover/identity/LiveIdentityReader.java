package vaultsnapshot.recovery.recover.identity;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.write.api.MountClient;

/**
 * Reads the current state of the requested <em>originals</em>, which are a snapshot's entities and
 * groups, through the API. It also reads the related ones that the merge needs: those with the same
 * names, members, containing groups, and the current owners of the aliases.
 */
final class LiveIdentityReader {
  /** From this many members on, listing all entities once is faster than reading each member. */
  private static final int LISTING_THRESHOLD = 100;

  private final MountClient mountClient;
  private final IdentityStore originals;
  private final Set<String> requestedIds;
  private final Runnable onProgress;

  /** The IDs of all entities in the running cluster's namespace; empty if they weren't listed. */
  private final Optional<Set<String>> listedEntityIds;

  private final Map<String, Identity> foundById = new LinkedHashMap<>();

  /** The API paths that need no further request, whether or not something exists there. */
  private final Set<String> visitedPaths = new HashSet<>();

  private LiveIdentityReader(
      MountClient mountClient,
      IdentityStore originals,
      Set<String> requestedIds,
      Optional<Set<String>> listedEntityIds,
      Runnable onProgress) {
    this.mountClient = mountClient;
    this.originals = originals;
    this.requestedIds = requestedIds;
    this.listedEntityIds = listedEntityIds;
    this.onProgress = onProgress;
  }

  static IdentityStore read(
      MountClient mountClient,
      IdentityStore originals,
      Set<Identity> requested,
      Runnable onProgress)
      throws IOException, InterruptedException {
    Optional<Set<String>> entityIds = Optional.empty();
    if (requested.stream().mapToInt(each -> each.internalMemberIds().size()).sum()
        >= LISTING_THRESHOLD) {
      entityIds =
          IoSupplier.emptyOnPermanentFailure(
              () -> Set.copyOf(mountClient.api().list(mountClient.path() + "entity/id")));
    }

    Set<String> requestedIds = requested.stream().map(Identity::id).collect(Collectors.toSet());
    LiveIdentityReader reader =
        new LiveIdentityReader(mountClient, originals, requestedIds, entityIds, onProgress);
    for (Identity original : requested) {
      reader.readRequested(original);
    }
    return IdentityStore.of(reader.foundById.values());
  }

  private void readRequested(Identity original) throws IOException, InterruptedException {
    readTransitively(List.of(original.idPath()));
    Optional<Identity> current = Optional.ofNullable(foundById.get(original.id()));
    boolean isRenamed =
        current.isPresent() && !current.get().lowercasePath().equals(original.lowercasePath());
    if (isRenamed) {
      // Another entity or group may have the old name now.
      readTransitively(List.of(original.namePath()));
    }

    List<String> relatedPaths =
        originals.directlyRelatedTo(original).stream().map(Identity::idPath).toList();
    if (current.isPresent() && original.isEntity()) {
      // An existing entity isn't added to its old groups, so no write depends on reading them, and
      // the token needs no access to them.
      readUntilRefused(relatedPaths);
    } else {
      readTransitively(relatedPaths);
    }

    List<Alias> aliases = current.map(Identity::aliases).orElse(List.of());
    for (Alias alias : original.aliases()) {
      if (aliases.stream().map(Alias::accessorAndName).noneMatch(alias.accessorAndName()::equals)) {
        readCurrentOwner(alias, original);
      }
    }
  }

  private void readCurrentOwner(Alias alias, Identity original)
      throws IOException, InterruptedException {
    JsonObject body =
        Json.of("alias_name", alias.name(), "alias_mount_accessor", alias.mountAccessor());
    String path = mountClient.path() + "lookup/" + (original.isEntity() ? "entity" : "group");
    // The lookup endpoint takes a write request, but changes nothing.
    Optional<JsonObject> owner =
        IoSupplier.emptyOnPermanentFailure(
            () -> mountClient.api().writeRedacting(path, body, /* secretPart= */ body));
    if (owner.isPresent() && !owner.get().isEmpty()) {
      readTransitively(storeAndFindRelatedPaths(owner.get()));
    }
  }

  private void readUntilRefused(List<String> paths) throws IOException, InterruptedException {
    IoSupplier.emptyOnPermanentFailure(() -> {
      readTransitively(paths);
      return true; // A task needs a result.
    });
  }

  private void readTransitively(List<String> paths) throws IOException, InterruptedException {
    Deque<String> queue = new ArrayDeque<>(paths);
    while (!queue.isEmpty()) {
      String path = queue.remove();
      if (!visitedPaths.contains(path)) {
        queue.addAll(visit(path));
        visitedPaths.add(path);
        onProgress.run();
      }
    }
  }

  /** Reads one entity or group by ID or by name, and returns the paths to read next. */
  private List<String> visit(String path) throws IOException, InterruptedException {
    String id = path.substring(path.lastIndexOf('/') + 1);
    Optional<Identity> original = originals.get(id).filter(each -> each.idPath().equals(path));
    // If an ID from the snapshot is gone, try its name, because someone may have recreated it.
    List<String> fallbackPaths = original.map(Identity::namePath).stream().toList();

    if (listedEntityIds.isPresent() && original.isPresent() && original.get().isEntity()) {
      if (!listedEntityIds.get().contains(id)) {
        return fallbackPaths;
      }
      if (!requestedIds.contains(id)) {
        // The merge only needs to know that a member exists, and the listing shows that. So use the
        // snapshot's entity instead of reading the current one.
        foundById.putIfAbsent(id, original.get().withoutAliasesAndMemberships());
        return List.of();
      }
    }
    return mountClient.readIdentity(path).map(this::storeAndFindRelatedPaths).orElse(fallbackPaths);
  }

  private List<String> storeAndFindRelatedPaths(JsonObject response) {
    Identity current = Identity.fromApi(response);
    foundById.put(current.id(), current);
    visitedPaths.add(current.idPath());

    List<String> relatedPaths = new ArrayList<>();
    // Read all ancestors, so that the merge notices a group that would contain itself.
    current.parentIds().forEach(id -> relatedPaths.add("group/id/" + id));
    boolean isNew = originals.get(current.id()).isEmpty();
    Optional<Identity> sameNamedOriginal =
        isNew ? originals.findWithSameName(current) : Optional.empty();
    sameNamedOriginal.map(Identity::idPath).ifPresent(relatedPaths::add);

    // The memberships of a replacement for a deleted identity show whether someone recreated that
    // identity, or a login created it automatically.
    boolean mayBeReplacement = sameNamedOriginal.isPresent() || current.isAutoCreatedByLogin();
    boolean isRequestedGroup = requestedIds.contains(current.id()) && !current.isEntity();
    if (mayBeReplacement || isRequestedGroup) {
      current.internalMemberIds().forEach(id -> relatedPaths.add("entity/id/" + id));
      String groupsField = current.isEntity() ? "direct_group_ids" : "member_group_ids";
      Json.textList(response, groupsField).forEach(id -> relatedPaths.add("group/id/" + id));
    }
    return relatedPaths;
  }
}
