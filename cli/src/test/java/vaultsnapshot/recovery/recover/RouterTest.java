package vaultsnapshot.recovery.recover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.recover.model.Selection;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.support.fakes.SimulatedCluster;
import vaultsnapshot.support.snapshots.OpenableSnapshots;
import vaultsnapshot.vault.LogicalApi;

/** The way that each kind of path takes. The cluster has lost {@code auth/approle/}. */
final class RouterTest {
  @AutoClose private static final SimulatedCluster VAULT = new SimulatedCluster(1);

  @AutoClose private final UnsealedSnapshot snapshot = OpenableSnapshots.incident("before");

  RouterTest() throws IOException {}

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
"""
secret/app/db             |                   | API
secret/app/config         |                   | API
secret/config             |                   | API
secret/app/               |                   | API
secret/app/db             | --secret-version  | API
secret/app/db             | --whole           | API
secret/                   |                   | API, in a pause WHOLE
secret                    |                   | API, in a pause WHOLE
secret/                   | --exclude         | API
secret/                   | --to              | API
secret/                   | --whole           | whole engine
secret/                   | --whole --exclude | whole engine
secret/                   | --whole --to      | error: Omit --to
secret/                   | --secret-version  | error: one KV secret
transit/keys/k            |                   | API, in a pause RECORDS
transit/keys/k            | --to              | API
transit/keys/k            | --old-credentials | records
transit/keys/k            | --secret-version  | error: one KV secret
transit/                  |                   | API, in a pause WHOLE_OR_RECORDS
pki/                      |                   | API, in a pause WHOLE_OR_RECORDS
pki/                      | --exclude         | API, in a pause RECORDS
pki/issuer/root           |                   | API, in a pause RECORDS
pki/roles/web             |                   | API, in a pause RECORDS
pki/key/root                |                   | records
pki/key/pending           |                   | API, in a pause RECORDS
ssh/roles/user            |                   | records
ssh/roles/user            | --to              | error: Omit --to
ssh/                      |                   | records
ssh/                      | --whole           | whole engine
empty/                    |                   | absent: EMPTY_IN_SNAPSHOT
auth/approle/role/web     |                   | records
auth/approle/             |                   | whole engine
auth/approle/             | --exclude         | whole engine
auth/token/roles/         |                   | records
identity/entity/name/ann  |                   | API, in a pause RECORDS
identity/oidc/key/default |                   | records
identity/                 | --whole           | error: --whole doesn't work
sys/policy/web            |                   | API
sys/policies/             |                   | API, in a pause RECORDS
sys/audit/file            |                   | refused: AUDIT_DEVICE
sys/audit                 |                   | refused: AUDIT_DEVICE
sys/namespaces/team        |                   | refused: NAMESPACE_DELETED
typo/app/db               |                   | absent: NOT_IN_SNAPSHOT
""")
  void pathHasOneRoute(String path, @Nullable String options, String expected) throws Exception {
    String route = routeOf(path, Objects.requireNonNullElse(options, ""));

    if (expected.contains(":")) {
      assertThat(route).containsSubsequence(expected.split(": ", 2));
    } else {
      assertThat(route).isEqualTo(expected);
    }
  }

  private String routeOf(String path, String options) throws IOException, InterruptedException {
    RequestedPath wanted =
        RequestedPath.of(path, Optional.of("copy/").filter(_ -> options.contains("--to")));
    RecoveryRequest request =
        new RecoveryRequest(
            LogicalApi.of(VAULT.session(), ""),
            new Selection(
                List.of(wanted),
                options.contains("--exclude") ? List.of(path + "part") : List.of()),
            Selection.of(List.of(wanted)),
            Selection.of(options.contains("--old-credentials") ? List.of(wanted) : List.of()),
            Optional.of(1L).filter(_ -> options.contains("--secret-version")),
            options.contains("--whole") ? Set.of(RecoverOption.WHOLE) : Set.of(),
            KvChoice.WHOLE_VALUE);
    try {
      return describe(
          new Router(request, new SnapshotMounts(snapshot), new Cluster()).routeOf(wanted));
    } catch (ExplainedException failure) {
      return "error: " + failure.getMessage();
    }
  }

  private static String describe(Route route) {
    return switch (route) {
      case Route.Api(_, boolean whole, boolean records) ->
          "API"
              + (whole || records ? ", in a pause " : "")
              + (whole ? "WHOLE" : "")
              + (whole && records ? "_OR_" : "")
              + (records ? "RECORDS" : "");
      case Route.RecordsInPause _ -> "records";
      case Route.WholeMount _ -> "whole engine";
      case Route.Refused(Note reason) -> "refused: " + reason;
      case Route.NotInSnapshot(List<Note> reason) -> "absent: " + reason;
    };
  }

  private static final class Cluster implements Router.Cluster {
    @Override
    public boolean hasNamespace(String namespace) {
      return true;
    }

    @Override
    public boolean hasMountAt(NamespacedMount engine) {
      return !engine.fullPathText().equals("auth/approle/");
    }

    @Override
    public boolean isAtOriginalPath(NamespacedMount engine) {
      return false;
    }

    @Override
    public boolean isInUse(NamespacedMount engine) {
      return hasMountAt(engine);
    }

    @Override
    public boolean runsOlderVersionAndLacks(NamespacedMount engine, Optional<String> record) {
      return false;
    }
  }
}
