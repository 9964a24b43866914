package vaultsnapshot.support.plans;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.IdentityMerge;
import vaultsnapshot.recovery.merge.IdentityMergeOptions;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MergeResult;
import vaultsnapshot.recovery.merge.MergedIdentities;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.merge.UndoMode;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Merges {@link SampleState states}, and describes the result in a short text: first the writes,
 * and then each leftover as {@code REASON item (details)}.
 *
 * <ul>
 *   <li>In the column "now", = means no later work.
 *   <li>The options are {@code path:}, {@code line:}, {@code exclude:}, {@code old-credentials:},
 *       {@code refused:} and {@code namespace:}, as in {@link UndoSelection}.
 *   <li>In options and results, {@code entity/ann} is short for {@code identity/entity/name/ann},
 *       and so on for groups and quotas.
 * </ul>
 */
public final class SampleMerge {
  private static final Map<String, String> FOLDERS =
      Map.of(
          "entity/", "identity/entity/name/",
          "group/", "identity/group/name/",
          "quota/", "sys/quotas/rate-limit/");

  private SampleMerge() {}

  public static MergeInputs states(String from, String to, String now) {
    return states("", from, to, now);
  }

  /** Returns states that all have the things in {@code common} too. */
  public static MergeInputs states(String common, String from, String to, String now) {
    return new MergeInputs(
        SampleState.of(common + ";" + from),
        SampleState.of(common + ";" + to),
        SampleState.of(common + ";" + (now.equals("=") ? to : now)));
  }

  public static UndoSelection selection(String options) {
    List<String> words = SampleState.words(options);
    return new UndoSelection(
            String.join("", SampleState.marked(words, "namespace:")),
            paths(words, "path:"),
            paths(words, "line:"),
            paths(words, "exclude:"),
            paths(words, "old-credentials:"),
            Set.of(),
            DroppedPaths.NOTHING)
        .withUnwritableIds(Set.copyOf(SampleState.marked(words, "refused:")));
  }

  private static Set<FullPath> paths(List<String> words, String option) {
    return SampleState.marked(words, option).stream()
        .map(path -> {
          String folder = path.substring(0, path.indexOf('/') + 1);
          return FOLDERS.getOrDefault(folder, folder) + path.substring(folder.length());
        })
        .map(FullPath::new)
        .collect(toSet());
  }

  /** Merges as the revert of a run does. */
  public static String revert(MergeInputs inputs, String options) {
    return undo(
        new MergeInputs(inputs.before, inputs.after, inputs.now, UndoMode.EARLIER_RUN), options);
  }

  public static String undo(MergeInputs inputs) {
    return undo(inputs, "");
  }

  public static String undo(MergeInputs inputs, String options) {
    return describe(MergeResult.of(inputs, selection(options)));
  }

  /**
   * Merges entities and groups as {@code recover} does. The further options {@code overwrite},
   * {@code old-ids} and {@code other-cluster} set the {@link IdentityMergeOptions}.
   */
  public static MergedIdentities recover(String snapshot, String now, String options) {
    List<String> words = SampleState.words(options);
    IdentityMergeOptions scope =
        new IdentityMergeOptions(
            words.contains("overwrite"),
            words.contains("old-ids"),
            words.contains("other-cluster"));
    MergeInputs inputs = states(snapshot, now, "=");
    MountState engine = inputs.now.activeMount("identity").orElseThrow();
    if (!scope.keepsOriginalIds()) {
      ClusterState current = forApi(inputs.now, engine);
      inputs = new MergeInputs(forApi(inputs.before, engine), current, current);
    }
    return IdentityMerge.merge(inputs, engine, selection(options), scope);
  }

  private static ClusterState forApi(ClusterState state, MountState engine) {
    Map<String, IdentityStore> identities =
        Map.of(
            engine.storagePrefix(),
            state.identitiesIn(engine.storagePrefix()).map(Identity::withOnlyApiWritableFields));
    return new ClusterState(
        state.mounts(), Map.of(), Map.of(), Map.of(), Map.of(), identities, Map.of());
  }

  public static String describe(MergeResult merge) {
    String text =
        Stream.concat(
                merge.wantedWrites().stream().map(SampleMerge::describe).sorted(),
                merge.unrevertedChanges().stream().map(SampleMerge::describe).sorted())
            .collect(joining("; "));
    for (Map.Entry<String, String> folder : FOLDERS.entrySet()) {
      text = text.replace(folder.getValue(), folder.getKey());
    }
    return text;
  }

  private static String describe(UnrevertedChange left) {
    return join(
        left.reason().name(),
        left.item().toString(),
        left.details().isEmpty() ? "" : "(" + String.join(" ", left.details()) + ")");
  }

  private static String describe(WantedWrite wanted) {
    String path = wanted.item().toString();
    return switch (wanted) {
      case WantedWrite.MountRecovery write ->
          join(
              "enable " + path,
              write.successor().map(other -> "replacing " + other.uuid()).orElse(""),
              write.waitsForMove() ? "after a move" : "");
      case WantedWrite.MountMove write ->
          "move " + write.current().fullPathText() + " to " + write.original().fullPathText();
      case WantedWrite.FollowUp _ -> throw new AssertionError("The merge of records has none");
      case WantedWrite.Settings write -> join("set " + path, changes(write));
      case WantedWrite.Quota write ->
          join(
              "write " + path,
              "rate=" + write.wanted().fields().get("rate").getAsString(),
              write.targetMount().map(engine -> "for " + engine.uuid()).orElse(""));
      case WantedWrite.OrdinaryItem write ->
          join(
              (write.current().isEmpty() ? "create " : "write ") + path,
              write.wanted().map(item -> describe(item.fields())).orElse("defaults"),
              write.current().isPresent() && write.revertsCredentials()
                  ? "with old credentials"
                  : "");
      case WantedWrite.KvSecret write ->
          join(
              (write.current().isEmpty() ? "create " : "write ") + path,
              write.revertsValue() ? write.original().valueHash().orElse("-") : "",
              describe(write.settings()));
      case WantedWrite.EntityOrGroup write ->
          write
              .wanted()
              .map(identity -> describe(identity, write.revertsMfaSecrets()))
              .orElse("remove " + write.item().id() + " for " + path);
    };
  }

  private static String changes(WantedWrite.Settings write) {
    JsonObject changed = new JsonObject();
    FieldRules rules = write.type().fieldRules();
    for (String field : rules.differingFields(write.current(), write.wanted())) {
      changed.add(field, rules.normalizedValue(write.wanted(), field));
    }
    return describe(changed);
  }

  /** Leaves out the ID of an issuer or key. */
  private static String describe(JsonObject fields) {
    return fields.keySet().stream()
        .filter(name -> !name.equals("id"))
        .sorted()
        .map(name -> name + "=" + describe(fields.get(name)))
        .collect(joining(" "));
  }

  private static String describe(JsonElement value) {
    if (value.isJsonArray()) {
      return value.getAsJsonArray().asList().stream()
          .map(JsonElement::getAsString)
          .collect(joining("+"));
    }
    if (value.isJsonObject()) {
      return value.toString();
    }
    return value.isJsonNull() ? "" : value.getAsString();
  }

  private static String describe(Identity identity, boolean oldMfaSecrets) {
    return Stream.of(
            Stream.of(identity.id(), identity.name(), identity.isDisabled() ? "disabled" : ""),
            identity.policies().stream().sorted().map("+"::concat),
            Stream.of(note(identity.metadata())),
            identity.internalMemberIds().stream().sorted().map("@"::concat),
            identity.parentIds().stream().sorted().map("^"::concat),
            identity.mergedEntityIds().stream().map("<"::concat),
            identity.aliases().stream().map(SampleMerge::describe).sorted(),
            identity.mfaMethodIds().stream().map((oldMfaSecrets ? "old-mfa:" : "mfa:")::concat))
        .flatMap(words -> words)
        .filter(word -> !word.isEmpty())
        .collect(joining(" "));
  }

  /** An alias that goes through the API has no ID of its own. */
  private static String describe(Alias alias) {
    String id = alias.id().endsWith(alias.accessorAndName()) ? "" : alias.id();
    return id
        + "="
        + alias.accessorAndName().replace("approle/", "")
        + note(alias.customMetadata());
  }

  private static String note(JsonObject metadata) {
    return Json.text(metadata, "note").map("#"::concat).orElse("");
  }

  private static String join(String... words) {
    return Stream.of(words).filter(word -> !word.isEmpty()).collect(joining(" "));
  }
}
