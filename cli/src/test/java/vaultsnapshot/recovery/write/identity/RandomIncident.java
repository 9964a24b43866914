package vaultsnapshot.recovery.write.identity;

import java.util.List;
import java.util.Random;
import java.util.Set;
import vaultsnapshot.recovery.write.identity.MemoryIdentities.Holder;

/** Makes small random clusters and damages them. Few names make the changes interact. */
record RandomIncident(Random random) {
  /** The entity of the command's own token. No incident deletes it. */
  static final String OPERATOR = "e0";

  private static final List<String> ENTITIES = List.of(OPERATOR, "e1", "e2");
  private static final List<String> GROUPS = List.of("g0", "g1", "g2", "g3");
  private static final List<String> POLICIES = List.of("p0", "p1", "p2", "p3", "p4");

  MemoryIdentities cluster() {
    MemoryIdentities cluster = new MemoryIdentities();
    ENTITIES.forEach(id -> cluster.holders.put(id, new Holder(id)));
    GROUPS.forEach(id -> cluster.holders.put(id, new Holder(id)));
    ENTITIES.forEach(id -> cluster.logins.put("login-of-" + id, id));
    for (String group : GROUPS) {
      toggle(holder(cluster, GROUPS).policies, pick(POLICIES));
      // The order only departs from the phases for the operator's groups.
      if (random.nextInt(4) > 0) {
        cluster.holders.get(OPERATOR).parents.add(group);
      }
      toggleMembership(cluster, ENTITIES);
      toggleMembership(cluster, GROUPS);
    }
    toggle(holder(cluster, ENTITIES).policies, pick(POLICIES));
    cluster.holders.get("e2").isDisabled = random.nextInt(8) == 0;
    return cluster;
  }

  MemoryIdentities damage(MemoryIdentities before) {
    MemoryIdentities cluster = before.copy();
    for (int i = 2 + random.nextInt(6); i > 0; i--) {
      switch (random.nextInt(14)) {
        case 0, 1, 2, 3 -> toggle(holder(cluster, GROUPS).policies, pick(POLICIES));
        case 4, 5, 6 -> toggleMembership(cluster, ENTITIES);
        case 7 -> toggleMembership(cluster, GROUPS);
        case 8, 9 -> holder(cluster, GROUPS).parents.clear();
        case 10, 11 -> cluster.rewritten.add(pick(POLICIES));
        case 12 -> toggle(holder(cluster, ENTITIES).policies, pick(POLICIES));
        default -> changeLogin(cluster);
      }
    }
    if (random.nextInt(6) == 0) {
      String deleted = pick(random.nextBoolean() ? GROUPS : List.of("e1", "e2"));
      cluster.holders.remove(deleted);
      cluster.holders.values().forEach(holder -> holder.parents.remove(deleted));
      cluster.logins.values().remove(deleted);
    }
    return cluster;
  }

  private void changeLogin(MemoryIdentities cluster) {
    switch (random.nextInt(3)) {
      case 0 -> cluster.holders.get("e2").isDisabled ^= true;
      case 1 -> cluster.logins.remove("login-of-e1");
      default -> {
        cluster.logins.remove("login-of-e1");
        cluster.logins.put("login-of-e2", "e1");
      }
    }
  }

  private void toggleMembership(MemoryIdentities cluster, List<String> members) {
    String member = pick(members);
    String group = pick(GROUPS);
    if (!cluster.wouldContainItself(group, member)) {
      toggle(cluster.holders.get(member).parents, group);
    }
  }

  private static void toggle(Set<String> set, String element) {
    if (!set.remove(element)) {
      set.add(element);
    }
  }

  private Holder holder(MemoryIdentities cluster, List<String> ids) {
    return cluster.holders.get(pick(ids));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
