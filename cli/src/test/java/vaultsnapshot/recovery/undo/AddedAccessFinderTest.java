package vaultsnapshot.recovery.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityBucket;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.MfaEnforcementField;
import vaultsnapshot.support.plans.SampleState;
import vaultsnapshot.support.snapshots.CraftedSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * A row has the cluster before the incident, after it and now, the exclusion, and what is found. In
 * a state, {@code =} repeats the previous one, and semicolons separate these things:
 *
 * <pre>
 * method UUID PATH TYPE
 * item UUID STORAGE_KEY FIELDS
 * entity ID NAME [+POLICY] [disabled]
 * group ID NAME [+POLICY] [@ENTITY_ID] [^PARENT_ID]
 * policy NAME CAPABILITY
 * mfa ENTITY_OR_GROUP_ID
 * </pre>
 */
final class AddedAccessFinderTest {
  private static final String IN_EVERY_STATE = "policy read read; policy deny deny;";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -                          | entity e ann +read                  | =                             | delete entity ann
          -                          | entity e ann                        | =                             | -
          -                          | entity e ann; group g ops @e        | =                             | -
          group g ops +read          | group g ops +read @e; entity e ann  | =                             | -
          entity e ann               | entity e ann +read                  | =                             | -
          -                          | entity e ann +read                  | -                             | -
          -                          | entity e ann +read                  | entity e ann                  | -
          -                          | entity e ann +read                  | entity e bea +read            | delete entity bea
          -                          | entity e ann +read                  | entity f ann +read            | -
          entity old ann             | entity e ann +read                  | =                             | -
          entity old ann             | entity old bea; entity e Ann +read  | =                             | list entity Ann
          -                          | group g ops +read                   | =                             | delete group ops
          # A restriction of the item itself.
          -                          | entity e ann +read disabled         | =                             | keep entity ann
          -                          | entity e ann +read +Deny            | =                             | keep entity ann
          -                          | entity e ann +read; mfa e           | =                             | keep entity ann
          -                          | group g ops +read; mfa g            | =                             | keep group ops
          # A restriction of its groups.
          group g ops +deny          | =; group g ops +deny @e; entity e ann +read | =                     | keep entity ann
          group p all +deny          | =; group g ops ^p @e; entity e ann +read    | =                     | keep entity ann
          group p all; mfa p         | =; group g ops ^p @e; entity e ann +read    | =                     | keep entity ann
          group p all +deny          | =; group g ops ^p +read             | =                             | keep group ops
          # A restriction that the undo brings back.
          policy p deny              | policy p read; entity e ann +p      | =                             | keep entity ann
          group g ops; mfa g         | group g ops @e; entity e ann +read  | =                             | keep entity ann
          group g ops +deny          | group g ops @e; entity e ann +read  | =                             | keep entity ann
          group p all +deny; group g ops ^p | group g ops @e; entity e ann +read | =                       | keep entity ann
          # A restriction of somebody else.
          group g ops +deny; mfa g   | =; entity e ann +read               | =                             | delete entity ann
          group c sub +deny          | group c sub +deny ^g; group g ops +read | =                         | delete group ops
          """)
  void entitiesAndGroups(String before, String after, String now, String found) throws IOException {
    assertThat(find(before, after, now, "-").replaceAll("identity/(\\w+)/name/", "$1 "))
        .isEqualTo(found);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -                 | method n corp ldap | =                                     | -          | delete auth/corp/
          -                 | method n corp ldap | -                                     | -          | -
          -                 | method n corp ldap | =                                     | auth/corp/ | -
          -                 | method n corp ldap | method n other ldap                   | -          | delete auth/other/
          -                 | method n corp ldap | =; item n user/bea Policies=[read]    | -          | shared auth/corp/
          method o corp jwt | method o old jwt; method n corp ldap | =                   | -          | list auth/corp/
          # A replacement, which the merge reports while it has the original's path.
          method o corp jwt | method n corp ldap | =                                     | -          | -
          method o corp jwt | method n corp ldap | method o corp jwt                     | -          | -
          method o corp jwt | method n corp ldap | method n aside ldap                   | -          | delete auth/aside/
          method o corp jwt | method n corp ldap | method n aside ldap; method o corp jwt | -         | delete auth/aside/
          method o corp jwt | method n corp ldap | method n aside ldap                   | auth/aside | -
          method o corp jwt | method n corp ldap | method n aside ldap                   | auth/corp/ | -
          method o corp jwt | method n corp ldap | method n aside ldap; item n user/bea  | -          | shared auth/aside/
          # The items of an older auth method.
          method o corp jwt  | =; item o role/ci token_policies=[deny] | =               | -          | delete auth/corp/role/ci
          method o corp jwt  | =; item o config default_role=ci        | =               | -          | -
          method o corp ldap | =; item o group/ops Policies=[read]     | =               | -          | delete auth/corp/groups/ops
          method o corp ldap | =; item o group/ops Policies=[deny]     | =               | -          | keep auth/corp/groups/ops
          method o corp ldap | =; item o user/ann Groups=[ops]         | =               | -          | keep auth/corp/users/ann
          """)
  void authMethods(String before, String after, String now, String exclusion, String found)
      throws IOException {
    assertThat(find(before, after, now, exclusion)).isEqualTo(found);
  }

  private static String find(String beforeText, String afterText, String nowText, String exclusion)
      throws IOException {
    String fullAfterText = afterText.replaceFirst("^=", beforeText);
    SnapshotMounts before = craft(beforeText);
    SnapshotMounts after = craft(fullAfterText);
    SnapshotMounts now = craft(nowText.replaceFirst("^=", fullAfterText));
    SnapshotDiff diff =
        SnapshotDiff.between(before.snapshot(), after.snapshot(), DiffScope.EVERYTHING);
    Set<FullPath> exclusions = exclusion.equals("-") ? Set.of() : Set.of(new FullPath(exclusion));

    List<UnrevertedChange> found =
        new AddedAccessFinder(diff.items(), before, after)
            .find(
                new MergeInputs(stateOf(before), stateOf(after), stateOf(now)),
                now,
                /* writes= */ List.of(),
                new UndoSelection(
                    "", Set.of(), Set.of(), exclusions, Set.of(), Set.of(), DroppedPaths.NOTHING));
    return found.isEmpty()
        ? "-"
        : found.stream().map(AddedAccessFinderTest::describe).collect(Collectors.joining(", "));
  }

  /** Only "delete" has a command, whose path it shows. */
  private static String describe(UnrevertedChange change) {
    String path = change.item().path().text();
    return switch (change.reason()) {
      case ADDED_WITH_RESTRICTION -> "keep " + path;
      case ADDED_WITH_LATER_USERS -> "shared " + path;
      default ->
          change.details().isEmpty() ? "list " + path : "delete " + change.details().getFirst();
    };
  }

  private static ClusterState stateOf(SnapshotMounts mounts) throws IOException {
    String prefix = identityPrefix(mounts);
    Map<String, IdentityStore> identities =
        Map.of(prefix, IdentityStore.read(mounts.snapshot(), prefix));
    return new ClusterState(Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), identities, Map.of());
  }

  private static String identityPrefix(SnapshotMounts mounts) {
    return mounts.storagePrefixOf(mounts.findMountOf("identity/").orElseThrow());
  }

  private static SnapshotMounts craft(String state) throws IOException {
    UnsealedSnapshot original = OpenableSnapshots.openBao();
    CraftedSnapshot snapshot = new CraftedSnapshot(original);
    Map<String, IdentityBucket> buckets = new HashMap<>();
    for (String thing : (IN_EVERY_STATE + state).split(";", -1)) {
      List<String> words = SampleState.words(thing);
      switch (words.getFirst()) {
        case "method" -> snapshot.with("core/auth/" + words.get(1), tableEntry(words));
        case "item" -> snapshot.with("auth/" + words.get(1) + "/" + words.get(2), fields(words));
        case "policy" -> {
          String rule = "path \"secret/*\" { capabilities = [\"%s\"] }".formatted(words.get(2));
          snapshot.with("sys/policy/" + words.get(1), Json.of("Raw", rule));
        }
        case "mfa" -> snapshot.with("sys/login-mfa/enforcement/1", enforcement(words.get(1)));
        case "entity", "group" -> putIdentity(words, buckets);
        default -> assertThat(words).containsExactly("-");
      }
    }
    String prefix = identityPrefix(new SnapshotMounts(original));
    buckets.forEach((key, bucket) -> snapshot.with(prefix + key, bucket.toBytes(key)));
    return new SnapshotMounts(snapshot.open());
  }

  private static JsonObject tableEntry(List<String> words) {
    return Json.of(
        "table", "auth",
        "uuid", words.get(1),
        "accessor", words.get(1),
        "path", words.get(2) + "/",
        "type", words.get(3));
  }

  private static JsonObject fields(List<String> words) {
    JsonObject fields = new JsonObject();
    for (String pair : words.subList(3, words.size())) {
      String[] nameAndValue = pair.split("=", 2);
      fields.add(nameAndValue[0], JsonParser.parseString(nameAndValue[1]));
    }
    return fields;
  }

  private static byte[] enforcement(String id) {
    int field =
        id.equals("e")
            ? MfaEnforcementField.IDENTITY_ENTITY_IDS
            : MfaEnforcementField.IDENTITY_GROUP_IDS;
    return ProtobufMessage.empty()
        .withTexts(MfaEnforcementField.NAME, List.of("people"))
        .withTexts(field, List.of(id))
        .toBytes();
  }

  private static void putIdentity(List<String> words, Map<String, IdentityBucket> buckets)
      throws IOException {
    String id = words.get(1);
    JsonObject json =
        Json.of(
            "id", id,
            "name", words.get(2),
            "policies", marked("+", words),
            "disabled", words.contains("disabled"),
            "member_entity_ids", marked("@", words),
            "parent_group_ids", marked("^", words));
    IdentityBucket.Kind kind = IdentityBucket.Kind.ENTITIES;
    if (words.getFirst().equals("group")) {
      json.addProperty("type", "internal");
      kind = IdentityBucket.Kind.GROUPS;
    }
    String key = kind.relativeKeyFor(id);
    IdentityBucket bucket = buckets.getOrDefault(key, IdentityBucket.read(key, new byte[0]));
    bucket.putOrRemove(kind, id, Identity.fromApi(json).messageForBucket(kind));
    buckets.put(key, bucket);
  }

  private static List<String> marked(String mark, List<String> words) {
    return words.stream()
        .filter(word -> word.startsWith(mark))
        .map(word -> word.substring(1))
        .toList();
  }
}
