package vaultsnapshot.recovery.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.plans.SampleMerge.states;
import static vaultsnapshot.support.plans.SampleMerge.undo;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.plans.SampleMerge;
import vaultsnapshot.support.plans.SampleState;

/** {@link SampleState} and {@link SampleMerge} explain the tables. */
final class SettingsMergeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from                                       | to                            | now                           | options | result
          engine A a/ description=a                    | engine A a/ description=b     | =                             | ''      | set sys/mounts/a/tune description=a
          engine A a/ description=a                    | engine A a/ description=a     | ''                            | ''      | ''
          engine A a/ description=a                    | engine A a/ description=b     | engine A a/ description=c     | ''      | EDITED_LATER sys/mounts/a/tune (description)
          engine A a/ description=a                    | engine A a/ description=b     | ''                            | ''      | ENGINE_DISABLED sys/mounts/a/tune (a/)
          engine A a/ description=a                    | engine A a/ description=b     | =                             | path:a/ | set sys/mounts/a/tune description=a
          engine A a/ description=a                    | engine A a/ description=b     | =                             | path:b/ | ''
          # An upgrade of KV stays, and the other settings go back.
          engine A a/                                  | engine A a/ options.version=2 | =                             | ''      | KV_UPGRADED sys/mounts/a/tune
          engine A a/ config.listing_visibility=hidden | engine A a/                   | engine A a/ options.version=2 | ''      | set sys/mounts/a/tune config.listing_visibility=hidden
          """)
  void tuningIsMergedFieldByField(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from        | to                            | now           | options | result
          kv-config A 1 | kv-config A 2                 | =             | ''      | set a/config max_versions=1
          kv-config A 1 | kv-config A 2                 | =             | path:b/ | ''
          kv-config A 1 | kv-config A 2                 | kv-config A 3 | ''      | EDITED_LATER a/config (max_versions)
          ''            | kv-config A 2                 | =             | ''      | set a/config max_versions=
          ''            | kv-config A 0                 | kv-config A 3 | ''      | ''
          ''            | autopilot max_trailing_logs=5 | =             | ''      | set sys/storage/raft/autopilot/configuration max_trailing_logs=1000
          ''            | autopilot max_trailing_logs=5 | ''            | ''      | ''
          """)
  void settingsHaveDefaults(String from, String to, String now, String options, String result) {
    assertThat(undo(states("engine A a/ options.version=2", from, to, now), options))
        .isEqualTo(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # from               | to                            | now                  | options | result
          audit file type=file | ''                            | =                    | ''      | AUDIT_DEVICE sys/audit/file
          audit file type=file | ''                            | =                    | path:a/ | ''
          audit file type=file | ''                            | audit file type=file | ''      | ''
          audit file type=file | audit file type=file          | ''                   | ''      | ''
          ''                   | audit file type=file          | =                    | ''      | ''
          salt a               | salt b                        | =                    | ''      | FIXED_RECORD auth/approle/salt
          namespace n          | ''                            | =                    | ''      | NAMESPACE_DELETED sys/namespaces/n (n/)
          namespace n          | namespace n unlock_key=k      | =                    | ''      | NAMESPACE_LOCKED sys/namespaces/n (n/)
          namespace n          | namespace n custom_metadata=b | =                    | ''      | NAMESPACE_CHANGED sys/namespaces/n
          """)
  void fixedRecordsAreNamedWhileTheyDiffer(
      String from, String to, String now, String options, String result) {
    assertThat(undo(states(from, to, now), options)).isEqualTo(result);
  }
}
