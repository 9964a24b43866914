package vaultsnapshot.recovery.write;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.merge.Leftover;
import vaultsnapshot.recovery.merge.Reason;
import vaultsnapshot.recovery.merge.ThreeStates;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.RecordNames;

/** Says what the merge does to entities and groups, in the same words for each command. */
public final class IdentityRemarks {
  private final ThreeStates states;
  private final RecordNames oldNames;
  private final RecordNames presentNames;

  /**
   * @param presentNames those of a fresh snapshot, or else the old ones again
   */
  public IdentityRemarks(ThreeStates states, RecordNames oldNames, RecordNames presentNames) {
    this.states = states;
    this.oldNames = oldNames;
    this.presentNames = presentNames;
  }

  /** Describes a write. Of one that comes back, it names the policies and the links. */
  public List<String> of(Wanted.EntityOrGroup write) {
    if (write.wanted().isEmpty()) {
      Identity removed = write.expected().orElseThrow();
      String tokens =
          removed.isEntity()
              ? ", and its tokens stop working"
              : ", and its present members lose its policies";
      return Identity.isGenerated(removed.name())
          ? List.of(
              "%s, which a login has created with its alias, is deleted%s"
                  .formatted(removed.name(), tokens))
          : List.of("the one that was created again is deleted" + tokens);
    }
    List<String> remarks =
        new ArrayList<>(changesOf(write).stream().map(FieldChange::asStep).toList());
    if (write.expected().isEmpty()) {
      remarks.replaceAll(step -> step.replaceFirst("^change ", ""));
    } else if (write.oldMfaSecrets()) {
      remarks.add("bring back the old MFA secrets");
    }
    return remarks;
  }

  /** Returns the fields that a write changes, with names in the place of IDs. */
  public List<FieldChange> changesOf(Wanted.EntityOrGroup write) {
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

  /** Explains a {@link Reason#LINKED_TO_COPY}. */
  public static String ofCopy(String shownPath) {
    return "%s was created again with the same settings and aliases, and gets the link of its original; if it is somebody else, exclude it"
        .formatted(shownPath);
  }

  /** Explains a {@link Reason#LINK_TO_NAMESAKE}. */
  public static String ofNamesake(Leftover conflict, String namespace) {
    return "it isn't linked to %s again, because the original is gone, and another %s has that name now"
        .formatted(
            new FullPath(conflict.details().getFirst()).typedIn(namespace),
            conflict.details().getFirst().contains("identity/entity/") ? "entity" : "group");
  }

  /** Returns the two ways out of a {@link Reason#LINK_TO_NAMESAKE}. */
  public static List<String> waysOut(Leftover conflict, String namespace) {
    List<String> paths =
        conflict.details().stream()
            .map(path -> Printable.shellWord(new FullPath(path).typedIn(namespace)))
            .toList();
    boolean isEntity = conflict.details().getLast().contains("identity/entity/name/");
    // The API replaces all members of a group.
    String command =
        "vault read -format=json %1$s | jq --arg id \"$(vault read -field=id %2$s)\" '{%3$s: (.data.%3$s + [$id])}' | vault write %1$s -"
            .formatted(
                paths.get(1), paths.get(2), isEntity ? "member_entity_ids" : "member_group_ids");
    return List.of(
        "To link them anyway, run this afterwards: " + command,
        "To accept it as it is, add: --exclude " + paths.getFirst());
  }
}
