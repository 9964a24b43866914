package vaultsnapshot.support.damage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * Damages a cluster with {@link vaultsnapshot.support.everything.Everything} in a random order.
 *
 * <pre>{@code
 * Incident incident = Incident.prepare(admin);
 * admin.snapshot(before);
 * List<String> expected = incident.damage(incident.remaining() / 2);
 * }</pre>
 */
public final class Incident {
  /** Each secret value and role ID that an incident writes contains this. */
  public static final String CANARY = "CANARY";

  private final List<Victims> namespaces = new ArrayList<>();
  private final List<Damage> remaining = new ArrayList<>();

  private Incident() {}

  /** Adds the items that it will damage, also in OpenBao's namespace {@code team/child}. */
  public static Incident prepare(BaoApi admin) {
    Incident incident = new Incident();
    incident.namespaces.add(new Victims(admin, ""));
    if (admin.statusOf("team/child/sys/mounts").orElseThrow() == 200) {
      incident.namespaces.add(new Victims(admin, "team/child/"));
    }
    incident.namespaces.forEach(victims -> incident.remaining.addAll(victims.create()));
    Collections.shuffle(incident.remaining, Seed.random());
    return incident;
  }

  /** Returns how many damages haven't happened yet. */
  public int remaining() {
    return remaining.size();
  }

  /** Does some damages, and returns their {@link Damage#lines}. */
  public List<String> damage(int count) {
    List<Damage> chosen = remaining.subList(0, count);
    chosen.forEach(damage -> damage.action().run());
    List<String> lines = chosen.stream().flatMap(damage -> damage.lines().stream()).toList();
    chosen.clear();
    return lines;
  }

  /** Logs in, gets certificates and credentials, and writes items again as they are. */
  public void ordinaryWork() {
    namespaces.forEach(Victims::ordinaryWork);
  }
}
