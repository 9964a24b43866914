package vaultsnapshot.cli.revert;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/**
 * Mistakes in a KV mount with this name. The snapshot has "old", the intended change "new", and
 * later work "later".
 */
record KvMistakes(OperatedCluster vault, String name) {
  private Mistake secret() {
    vault.enable(name, "kv2");
    put("old");
    return new Mistake(name + "/a").laterWork(() -> put("later"));
  }

  private void put(String value) {
    vault.write(name + "/data/a", "{'data':{'value':'%s'}}", value);
  }

  private void set(String metadata) {
    vault.write(name + "/metadata/a", metadata);
  }

  private String get(String query) {
    BaoAnswer response = vault.admin().call("GET", name + "/data/a" + query, Optional.empty());
    return response.status() == 404 ? "none" : response.data().get("data").toString();
  }

  private String value() {
    return get("");
  }

  private String metadata(String field) {
    return vault.read(name + "/metadata/a").get(field).toString();
  }

  private void putMany() {
    IntStream.range(0, 9).forEach(number -> put("new" + number));
  }

  Mistake unversioned() {
    vault.enable(name, "kv1");
    Consumer<String> put = value -> vault.write(name + "/a", "{'value':'%s'}", value);
    put.accept("old");
    return new Mistake(name + "/a")
        .change(() -> put.accept("new"))
        .laterWork(() -> put.accept("later"))
        .check(() -> vault.read(name + "/a", "value"));
  }

  Mistake overwritten() {
    return secret()
        .change(() -> {
          put("draft");
          put("new");
          vault.write(name + "/destroy/a", "{'versions':[1]}");
        })
        .check(this::value);
  }

  Mistake raisedLimit() {
    Mistake mistake = secret();
    set("{'max_versions':2}");
    return mistake
        .change(() -> {
          set("{'max_versions':10}");
          putMany();
        })
        .check(this::value)
        .check(() -> metadata("max_versions"))
        .checkUnlessWarned("evicted KV versions", () -> get("?version=3"));
  }

  Mistake raisedLimitOfMount() {
    Runnable laterWork = secret().laterWork;
    vault.write(name + "/config", "{'max_versions':1}");
    return new Mistake(name + "/")
        .change(() -> {
          vault.write(name + "/config", "{'max_versions':10}");
          putMany();
        })
        .laterWork(laterWork)
        .check(this::value)
        .check(() -> vault.read(name + "/config", "max_versions"))
        .checkUnlessWarned("evicted KV versions", () -> get("?version=3"));
  }

  Mistake softDeleted() {
    return secret()
        .change(() -> vault.delete(name + "/data/a"))
        .checkUnlessWarned("created items", this::value);
  }

  Mistake softDeletedWithMetadata() {
    return secret()
        .change(() -> {
          set("{'custom_metadata':{'state':'new'}}");
          vault.delete(name + "/data/a");
        })
        .laterWork(() -> set("{'custom_metadata':{'state':'later'}}"))
        .check(() -> metadata("custom_metadata"))
        .checkUnlessWarned("created items", this::value);
  }

  Mistake removedExpiry() {
    Mistake mistake = secret();
    set("{'delete_version_after':'20s'}");
    return mistake
        .change(() -> {
          set("{'delete_version_after':'0s'}");
          put("new");
        })
        .afterRun(() ->
            Waiting.until(
                "the run's version expires", Duration.ofMinutes(1), () -> value().equals("none")))
        .check(this::value)
        .check(() -> metadata("delete_version_after"))
        .check(() -> get("?version=3"))
        .laterWork(() -> {
          set("{'delete_version_after':'0s'}");
          put("later");
        });
  }

  Mistake addedExpiry() {
    return secret()
        .change(() -> {
          set("{'delete_version_after':'24h'}");
          put("old");
        })
        .check(this::value)
        .check(() -> metadata("delete_version_after"))
        .checkUnlessWarned(
            "cancelled KV expiries",
            () -> vault.read(name + "/data/a").getAsJsonObject("metadata").get("deletion_time"));
  }

  Mistake recreatedMount() {
    Runnable laterWork = () -> vault.write(name + "-replaced/data/a", "{'data':{'value':'later'}}");
    secret();
    return new Mistake(name + "/")
        .change(() -> {
          vault.delete("sys/mounts/" + name);
          vault.enable(name, "kv2");
          put("new");
        })
        // The run's output asks for this move.
        .afterRun(() -> vault.move(name, name + "-unwanted"))
        .laterWork(laterWork)
        .check(() -> vault.has(name + "/data/a"))
        .check(() ->
            vault.has(name + "/data/a")
                ? value()
                : new KvMistakes(vault, name + "-replaced").value());
  }
}
