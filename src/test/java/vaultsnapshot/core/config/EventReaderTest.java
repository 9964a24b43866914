package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.BackupRequest.Action;
import vaultsnapshot.core.errors.Problems;

final class EventReaderTest {
  private static final Instant NOW = Instant.parse("2026-11-23T02:00:41Z");
  private static final String REQUEST_ID = "1b0f1a8b-0000-4000-8000-5e5a0e5e5a0e";

  private final Problems problems = new Problems();

  @Test
  void scheduledEventSetsTheBackupTime() throws IOException {
    assertThat(read(Files.readString(Path.of("events/scheduled.json"))))
        .isEqualTo(
            new BackupRequest(
                Action.BACKUP,
                Instant.parse("2026-11-23T02:00:00Z"),
                Optional.empty(),
                Optional.empty(),
                REQUEST_ID));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'detail':{'acceptRebuild':true}}",
        "",
        "{}",
        "null",
        "{'detail':null}",
        "{'detail':''}",
        "{'detail':{'label':null}}",
        "{'label':' '}",
        // The console's default test event
        "{'key1':'value1','key2':'value2','key3':'value3'}"
      })
  void emptyEventStartsAManualBackup(String event) {
    assertThat(read(event))
        .isEqualTo(
            new BackupRequest(
                Action.BACKUP,
                Instant.parse("2026-11-23T02:00:41Z"),
                Optional.empty(),
                Optional.of("by-hand"),
                REQUEST_ID));
  }

  /** The console's test event has this time. */
  @Test
  void oldEventBacksUpUnderTheCurrentTime() {
    Instant old = Instant.parse("1970-01-01T00:00:00Z");
    BackupRequest request = read("{'source':'aws.events','time':'1970-01-01T00:00:00Z'}");
    assertThat(request.scheduledAt()).isEqualTo("2026-11-23T02:00:41Z");
    assertThat(request.oldEventTime()).contains(old);
    assertThat(read("{'time':'2026-11-22 02:00:42Z'}").scheduledAt())
        .as("a late event keeps its time")
        .isEqualTo("2026-11-22T02:00:42Z");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'detail':{'label':'before-upgrade'}}",
        "{'detail':'{\\'label\\':\\'before-upgrade\\'}'}",
        "{'label':' before-upgrade '}",
        "'{\\'label\\':\\'before-upgrade\\'}'"
      })
  void labelIsReadWhereverItStands(String event) {
    assertThat(read(event).label()).contains("before-upgrade");
    assertThat(read(event.replace("label", "action").replace("before-upgrade", "check")).action())
        .isEqualTo(Action.CHECK);
    assertThat(problems.found()).isEmpty();
  }

  @Test
  void defaultEventOfEventBridgeSchedulerIsAScheduledBackup() {
    BackupRequest request =
        read(
            """
            {"version":"0","id":"53dc4d37","detail-type":"Scheduled Event","source":"aws.scheduler",
            "account":"123456789012","time":"2026-11-23T02:00:00Z","region":"eu-west-1",
            "resources":["arn:aws:scheduler:eu-west-1:123456789012:schedule/default/x"],"detail":"{}"}
            """);
    assertThat(problems.found()).isEmpty();
    assertThat(request.scheduledAt()).isEqualTo("2026-11-23T02:00:00Z");
    assertThat(request.label()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "{'Records':[{'eventSource':'aws:s3'}]}|The event has unknown keys: Records. To back up now, send {}",
        "{'Records':[{'EventSource':'aws:sns','Sns':{'Message':'{}'}}]}|The event has unknown keys: Records",
        "{'lable':'a'}|The event has unknown keys: lable. To back up now, send {}",
        "{'label':'a','detail':{'label':'b'}}|label is there twice. Keep the one in detail",
        "[]|The event isn't a JSON object. To back up now, send {}",
        "{'detail':[]}|detail isn't a JSON object. To back up now, send {}",
        "{'time':'noon'}|time is 'noon'. Use a time such as 2026-11-23T02:00:00Z",
        "{'detail':{'lable':'a'}}|detail has unknown keys: lable. Use only action, label",
        "{'detail':{'label':7}}|detail.label is '7'. Use a string of 1 to 63",
        "{'detail':{'label':'Not A Label'}}|detail.label is 'Not A Label'",
        "{'detail':{'action':'audit'}}|detail.action is 'audit'. Use \"backup\" or \"check\"",
        "{'detail':{'action':'check','label':'a'}}|detail.action is \"check\", which allows no other fields",
        "{'source':'aws.s3','detail-type':'Object Created'}|source is 'aws.s3', but only schedules",
        "{'time':'2026-11-23T02:10:00Z'}|time is 2026-11-23T02:10:00Z, which is in the future",
      })
  void invalidEventIsRefused(String event, String problem) {
    read(event);
    assertThat(problems.found()).singleElement().asString().startsWith(problem);
  }

  @Test
  void auditIsTheDefaultOfTheAuditFunction() {
    assertThat(List.of("null", "{}", "{'detail':{'action':'audit'}}"))
        .allMatch(event -> readAuditAction(event) == AuditAction.AUDIT);
    assertThat(readAuditAction("{'detail':{'action':'age'}}")).isEqualTo(AuditAction.AGE);
    assertThat(problems.found()).isEmpty();
    readAuditAction("{'detail':{'action':'repair','label':'x'}}");
    assertThat(problems.found())
        .containsExactly(
            "detail has unknown keys: label. Use only action",
            "detail.action is 'repair'. Use \"audit\" or \"age\"");
  }

  private BackupRequest read(String event) {
    return EventReader.readBackupRequest(event.replace('\'', '"'), REQUEST_ID, NOW, problems);
  }

  private AuditAction readAuditAction(String event) {
    return EventReader.readAuditAction(event.replace('\'', '"'), problems);
  }
}
