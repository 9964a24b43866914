package vaultsnapshot.support.everything;

import java.util.List;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * The data of a cluster with one of everything.
 *
 * <pre>{@code
 * Everything everything = Everything.create(original.admin(), database);
 * Path snapshot = original.admin().snapshot(file);
 * // Restore the snapshot into another cluster.
 * assertThat(everything.differences(target.admin())).isEmpty();
 * }</pre>
 */
public final class Everything {
  private final List<Check> checks;

  private Everything(List<Check> checks) {
    this.checks = checks;
  }

  /** Fills a cluster that has no data. */
  public static Everything create(BaoApi admin, PostgresServer database) {
    return new Everything(fill(admin, database).checks());
  }

  /** Adds large RSA keys and a plugin. The nodes must have the file of {@link IdlePlugin}. */
  public static Everything createWithPlugin(BaoApi admin, PostgresServer database) {
    ClusterData data = fill(admin, database);
    ProductFeatures.registeredPlugin(data);
    SecretsEngines.addLargeRsaKeys(data);
    return new Everything(data.checks());
  }

  private static ClusterData fill(BaoApi admin, PostgresServer database) {
    ClusterData data = new ClusterData(admin);
    SecretsEngines.create(data, database);
    LoginMethods.create(data);
    Identities.create(data);
    SystemSettings.create(data);
    ProductFeatures.create(data, database);
    OddEntries.create(data);
    if (!data.isVault()) {
      admin.post("sys/namespaces/team");
      admin.post("team/sys/namespaces/child");
      ClusterData child = data.in("team/child/");
      SecretsEngines.create(child, database);
      LoginMethods.create(child);
      Identities.create(child);
      data.write("sys/quotas/rate-limit/special", "{'path':'team/','rate':1000000}");
    }
    return data;
  }

  /**
   * Returns what another cluster lacks, shows differently or can't do. This changes the cluster.
   *
   * @param admin the other cluster's API with a root token
   */
  public List<Difference> differences(BaoApi admin) {
    return differences(admin, List.of(""));
  }

  /** Compares and changes only the data in these folders. */
  public List<Difference> differences(BaoApi admin, List<String> folders) {
    return checks.stream()
        .filter(check -> folders.stream().anyMatch((check.path() + "/")::startsWith))
        .flatMap(check -> check.compare(admin).stream())
        .toList();
  }
}
