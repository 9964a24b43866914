package vaultsnapshot.recovery.undo.plan;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityChange;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.pause.MergedItem;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.references.Ids;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/**
 * Plans entities and groups. They name each other, so all of a namespace take the same way: the API
 * if that keeps every ID, and otherwise the pause.
 */
final class IdentityRoute {
  private final Engines first;
  private final ThreeStates states;
  private final String namespace;
  private final RecordNames oldNames;
  private final RecordNames presentNames;

  /** The folders of the engines whose identities are written in the pause. */
  private final Set<String> paused = new HashSet<>();

  /** The keys from which MFA codes are computed. They are stored apart from their entities. */
  private final Map<String, byte[]> oldTotpKeys;

  private final Map<String, byte[]> presentTotpKeys;

  /**
   * @param namespace the one in which the user types paths
   */
  IdentityRoute(
      Engines first, Engines fresh, ThreeStates states, List<Wanted> all, String namespace)
      throws IOException {
    this.first = first;
    this.states = states;
    this.namespace = namespace;
    this.oldNames = new RecordNames(first.snapshot());
    this.presentNames = new RecordNames(fresh.snapshot());
    Set<String> totpKeys = new HashSet<>();
    for (Wanted write : all) {
      if (write instanceof Wanted.EntityOrGroup identity && needsPause(identity)) {
        paused.add(identity.engine().folder());
        totpKeys.addAll(totpKeysOf(identity));
      }
    }
    this.oldTotpKeys = first.snapshot().getAll(totpKeys);
    this.presentTotpKeys = fresh.snapshot().getAll(totpKeys);
  }

  /** The API can change settings and members, and remove aliases. */
  private boolean needsPause(Wanted.EntityOrGroup write) {
    if (write.expected().isEmpty() || write.wanted().isEmpty() || write.oldMfaSecrets()) {
      return true;
    }
    Identity now = write.expected().get();
    Identity old = write.wanted().get();
    boolean isNameTaken =
        states
            .now
            .identitiesIn(write.engine().folder())
            .namesakeOf(old)
            .filter(other -> !other.id().equals(old.id()))
            .isPresent();
    return isNameTaken
        || !Set.copyOf(old.parents()).equals(Set.copyOf(now.parents()))
        || !old.aliases().stream()
            .allMatch(alias -> now.aliases().stream().anyMatch(alias::isSame));
  }

  PlannedWrite plan(Wanted.EntityOrGroup write) {
    List<FieldChange> changes = changesOf(write);
    boolean givesAccess =
        write.wanted().isPresent()
            && (write.expected().isEmpty()
                || write.oldMfaSecrets()
                || (write.expected().get().isDisabled() && !write.wanted().get().isDisabled())
                || changes.stream().anyMatch(field -> !field.added().isEmpty()));
    return new PlannedWrite(
        write,
        write.expected().isEmpty(),
        givesAccess,
        remarksOf(write, changes),
        paused.contains(write.engine().folder()) ? inPause(write) : PauseContent.NOTHING,
        referencesOf(write),
        List.of());
  }

  private List<FieldChange> changesOf(Wanted.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      return List.of();
    }
    Identity old = write.wanted().get();
    JsonObject blank = old.settings();
    blank.remove("policies");
    Identity now = write.expected().orElseGet(() -> old.withoutLinks().withSettings(blank, old));
    return old.compareWithLater(now).settings().stream()
        .map(field ->
            field.naming(
                field.name().equals("aliases") ? this::showAlias : id -> nameOf(write, id)))
        .toList();
  }

  private static List<String> remarksOf(Wanted.EntityOrGroup write, List<FieldChange> changes) {
    if (write.wanted().isEmpty()) {
      Identity removed = write.expected().orElseThrow();
      String tokens = removed.isEntity() ? ", and its tokens stop working" : "";
      return Identity.isGenerated(removed.name())
          ? List.of(
              "%s, which a login has created with its alias, is deleted%s"
                  .formatted(removed.name(), tokens))
          : List.of("the one that was created again is deleted" + tokens);
    }
    List<String> remarks = new ArrayList<>();
    if (write.expected().isEmpty()) {
      remarks.add("with its old ID");
      changes.forEach(field -> remarks.add(field.asStep().replaceFirst("^change ", "")));
    } else {
      changes.forEach(field -> remarks.add(field.asStep()));
      if (write.oldMfaSecrets()) {
        remarks.add("bring back the old MFA secrets");
      }
    }
    return remarks;
  }

  private String showAlias(String alias) {
    return oldNames.describeAlias(alias).orElseGet(() -> presentNames.showAlias(alias));
  }

  private String nameOf(Wanted.EntityOrGroup write, String id) {
    String folder = write.engine().folder();
    return states
        .from
        .identitiesIn(folder)
        .get(id)
        .or(() -> states.now.identitiesIn(folder).get(id))
        .map(Identity::name)
        .orElse(id);
  }

  private PauseContent inPause(Wanted.EntityOrGroup write) {
    String shown = write.item().path().typedIn(namespace);
    String system = first.system(write.namespace()).uuid();
    List<RecordChange> keys =
        totpKeysOf(write).stream()
            .filter(oldTotpKeys::containsKey)
            .map(key ->
                new RecordChange(
                    shown,
                    system,
                    key,
                    Optional.ofNullable(presentTotpKeys.get(key)),
                    Optional.ofNullable(oldTotpKeys.get(key))))
            .toList();
    IdentityChange change =
        new IdentityChange(
            shown, write.engine().folder(), write.item().id(), write.expected(), write.wanted());
    return PauseContent.of(
        new MergedItem(
            shown, write.engine().engine(), "", Optional.empty(), false, keys, List.of(change)),
        List.of());
  }

  private List<String> totpKeysOf(Wanted.EntityOrGroup write) {
    String folder = first.folderOf(first.system(write.namespace()));
    String id = write.item().id();
    return states.from.identitiesIn(write.engine().folder()).get(id).stream()
        .filter(_ -> write.oldMfaSecrets())
        .flatMap(entity -> entity.mfaMethods().stream())
        .map(method -> "%smfa/totpkeys/%s/%s".formatted(folder, method, id))
        .toList();
  }

  private static ReferenceChange referencesOf(Wanted.EntityOrGroup write) {
    Set<String> own = Set.of(write.item().id());
    return ReferenceChange.between(idsIn(write.expected()), idsIn(write.wanted()))
        .withOwnIds(
            write.expected().isPresent() ? own : Set.of(),
            write.wanted().isPresent() ? own : Set.of());
  }

  private static Set<String> idsIn(Optional<Identity> identity) {
    return identity.map(found -> Ids.in(found.asItem())).orElse(Set.of());
  }
}
