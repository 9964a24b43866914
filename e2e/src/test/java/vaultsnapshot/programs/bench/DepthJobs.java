package vaultsnapshot.programs.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;

/** The commands that {@link DepthBench} measures, and the cluster's data that they work on. */
record DepthJobs(BaoApi api) {
  /** The job whose depth counts only while clients are blocked. */
  static final String PAUSE = "The downtime of a pause, with 20 quotas";

  private static final String QUOTA_PREFIX = "sys/quotas/rate-limit/quota-";

  private static final String CONFIRMED = " --yes --confirm 127.0.0.1";

  /**
   * A command to measure. It must succeed.
   *
   * @param prepare runs before each measurement, and causes the incident that the command repairs
   */
  record Job(String name, String arguments, Runnable prepare) {
    Job(String name, String arguments) {
      this(name, arguments, () -> {});
    }
  }

  void fillCluster() {
    BaoSetup setup = new BaoSetup(api);
    KvEngines.mount(api, "secret", "2");
    setup.enableAuth("approle", "approle");
    setup.enableAuth("userpass", "userpass");
    api.post("sys/mounts/pki", Json.of("type", "pki"));
    api.post("pki/root/generate/internal", Json.of("common_name", "ca", "key_type", "ec"));
    api.post("sys/mounts/transit", Json.of("type", "transit"));
    String accessor = api.get("sys/auth/userpass").text("accessor");
    repeat(
        100,
        i -> {
          api.post("secret/data/app/" + i, Json.of("data", Json.of("password", "password " + i)));
          setup.policy(
              "app-" + i, "path \"secret/data/app/%d\" { capabilities = [\"read\"] }".formatted(i));
          api.post("auth/approle/role/app-" + i, Json.of("token_policies", "app-" + i));
        });
    repeat(
        50,
        i -> {
          api.post("pki/roles/app-" + i, Json.of("allowed_domains", "example.com"));
          api.post("transit/keys/app-" + i, Json.of());
          api.post("transit/keys/app-" + i + "/config", Json.of("deletion_allowed", true));
          String id = api.post("identity/entity", Json.of("name", "user-" + i)).text("id");
          api.post(
              "identity/entity-alias",
              Json.of("name", "user-" + i, "canonical_id", id, "mount_accessor", accessor));
        });
  }

  /** {@code snapshot} is the S3 key of a snapshot of the filled cluster. */
  List<Job> all(String snapshot) {
    List<Job> jobs =
        new ArrayList<>(
            List.of(
                new Job("`list`", "list"),
                new Job("`list --since`", "list --since 3d"),
                new Job("`verify newest`", "verify newest"),
                new Job("`verify` of 50 snapshots", "verify --since 50h"),
                new Job("`kv get`", "kv get secret/app/0"),
                new Job("`kv list`", "kv list secret/"),
                new Job("`usage`", "usage"),
                new Job("`diff` of two", "diff 24h newest"),
                new Job("`diff --since`", "diff --since 24h"),
                new Job("`status`", "status"),
                new Job("`check`", "check"),
                new Job("`raft peers`", "raft peers")));
    List<Job> incidents =
        List.of(
            new Job("one secret", "secret/app/0", () -> api.delete("secret/metadata/app/0")),
            new Job("100 secrets", "secret/app/", () -> delete(100, "secret/metadata/app/")),
            new Job(
                "100 policies", "sys/policies/acl/", () -> delete(100, "sys/policies/acl/app-")),
            new Job("100 changed AppRoles", "auth/approle/role/ --overwrite", this::changeAppRoles),
            new Job("50 PKI roles", "pki/roles/", () -> delete(50, "pki/roles/app-")),
            new Job("50 transit keys", "transit/keys/", () -> delete(50, "transit/keys/app-")),
            // Recreated entities have new IDs, which would give later runs of undo more to do.
            new Job(
                "50 entities", "identity/entity/", () -> delete(50, "identity/entity/name/user-")));
    for (Job incident : incidents) {
      String recover = "recover " + incident.arguments() + CONFIRMED;
      jobs.add(new Job("`recover` of " + incident.name(), recover, incident.prepare()));
      jobs.add(
          new Job(
              "`undo` of " + incident.name(), "undo " + snapshot + CONFIRMED, incident.prepare()));
    }
    // This job is last, because other commands would read its quotas too.
    jobs.add(
        new Job(PAUSE, "recover auth/approle/role/app-0 --exact" + CONFIRMED, this::preparePause));
    return jobs;
  }

  private void changeAppRoles() {
    repeat(100, i -> api.post("auth/approle/role/app-" + i, Json.of("token_policies", "other")));
  }

  private void preparePause() {
    api.delete("auth/approle/role/app-0");
    repeat(
        20,
        i -> api.post(QUOTA_PREFIX + i, Json.of("path", "secret/data/app/" + i, "rate", 1_000)));
  }

  private void delete(int count, String prefix) {
    repeat(count, i -> api.delete(prefix + i));
  }

  private static void repeat(int count, IntConsumer action) {
    IntStream.range(0, count).forEach(action);
  }
}
