package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.vault.http.VaultErrorHints;
import vaultsnapshot.core.vault.http.VaultOperation;

final class CliOperationsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "RESTORE|500|read tcp 10.0.0.1: i/o timeout|Increase http_read_timeout",
        "RESTORE|500|failed to read request body|Increase http_read_timeout",
        "RESTORE|403|no|\"sys/storage/raft/snapshot\" { capabilities = [\"update\"]",
        "RAFT_CONFIGURATION|403|permission denied, invalid token|run 'vault login' again",
        "RESTORE|400|use the snapshot-force API|taken with different unseal keys",
        "RESTORE|400|a different autoseal key; use the snapshot-force API|can use its seal",
        "RAFT_CONFIGURATION|400|raft storage is not in use|storage is not Raft",
        "WRITE_SECRET|500|JSON object exceeds allowed entry count|max_json_object_entry_count",
        "WRITE_SECRET|500|key type not supported|Check the node",
        "JOIN|500|no|must be able to reach the leader",
        "BOOTSTRAP|500|cannot write to readonly storage|disable_standby_reads = true"
      })
  void errorGetsHint(String name, int status, String errors, String hint) throws Exception {
    VaultOperation operation = (VaultOperation) CliOperations.class.getField(name).get(null);

    assertThat(VaultErrorHints.adviceFor(operation, status, errors)).contains(hint);
  }
}
