package vaultsnapshot.stack.status;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilterLogEventsRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilterLogEventsResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilteredLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourceNotFoundException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;

/** Finds one function's newest error in the stack's log group. The log is searched at most once. */
final class FunctionLog {
  enum Kind {
    BACKUP,
    AUDIT
  }

  /**
   * How long the search requests further pages. Their number is no useful limit, because CloudWatch
   * can return many empty pages before the first match.
   */
  private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);

  /** The retention of the template's log group. */
  private static final int RETENTION_DAYS = 90;

  private final BackupStack stack;
  private final Kind kind;
  private Instant searchStart;
  private boolean wasSearched;
  private Optional<LoggedError> error = Optional.empty();
  private Optional<String> searchNote = Optional.empty();

  FunctionLog(BackupStack stack, Kind kind) {
    this.stack = stack;
    this.kind = kind;
    this.searchStart = stack.createdAt();
  }

  /** Excludes the errors before the function's last success. Call it before {@link #findError}. */
  void ignoreErrorsBefore(Instant time) {
    if (time.isAfter(searchStart)) {
      searchStart = time;
    }
  }

  /** Returns the newest error, or nothing if the log has none or can't be read. */
  Optional<LoggedError> findError() {
    if (!wasSearched) {
      wasSearched = true;
      try {
        error = search();
      } catch (ExplainedException failure) {
        searchNote =
            Optional.of(StackFinding.couldNotCheck("log", "the log has an error", failure).text());
      }
    }
    return error;
  }

  /** Adds the search's result, if any. A failure is only a note, so the exit code is unchanged. */
  StatusColumn attachErrorTo(StatusColumn column) {
    List<StackFinding> findings = new ArrayList<>(column.findings());
    searchNote.ifPresent(text -> findings.add(new StackFinding(Result.NOTE, "log", text)));
    return new StatusColumn(
        column.label(), column.time(), column.directProblems(), findings, error);
  }

  private Optional<LoggedError> search() throws ExplainedException {
    String group = stack.readResourceId("AWS::Logs::LogGroup", "Logs");
    String function =
        kind == Kind.BACKUP ? stack.backupFunctionName() : stack.readAuditFunctionName();
    try {
      return stack
          .aws()
          .call(
              CloudWatchLogsClient.builder(),
              "logs:FilterLogEvents",
              logs -> search(logs, group, function));
    } catch (ExplainedException failure) {
      if (!(failure.getCause() instanceof ResourceNotFoundException)) {
        throw failure;
      }
      searchNote = Optional.of(recreateGroupAdvice(group));
      return Optional.empty();
    }
  }

  /** Neither the functions' roles nor a deployment recreate a deleted log group. */
  private String recreateGroupAdvice(String group) {
    String options =
        stack.aws().awsCliFlags() + " --log-group-name " + TerminalText.shellQuote(group);
    return "The stack's log group was deleted. The functions publish their metrics through it, so alarms can fire although backups work, or miss a problem. To recreate it, run: aws logs create-log-group %1$s && aws logs put-retention-policy %1$s --retention-in-days %2$d"
        .formatted(options, RETENTION_DAYS);
  }

  private Optional<LoggedError> search(CloudWatchLogsClient logs, String group, String function) {
    // Ask for the newest events first, but don't rely on that order: an endpoint that doesn't know
    // startFromHead ignores it.
    FilterLogEventsRequest.Builder request =
        FilterLogEventsRequest.builder()
            .logGroupName(group)
            .filterPattern(ErrorEvent.FILTER_PATTERN)
            .startTime(searchStart.toEpochMilli())
            .startFromHead(false)
            .overrideConfiguration(limits -> limits.apiCallTimeout(PAGE_TIMEOUT));
    List<ErrorEvent> events = new ArrayList<>();
    FilterLogEventsResponse page;
    Instant deadline = Instant.now().plus(SEARCH_TIMEOUT);
    // A page can be empty although more follow. Only a missing token ends the results.
    do {
      page = logs.filterLogEvents(request.build());
      for (FilteredLogEvent event : page.events()) {
        // In a shared log group, Lambda names a stream YYYY/MM/DD/FUNCTION[VERSION]INSTANCE.
        if (event.logStreamName().contains("/" + function + "[")) {
          ErrorEvent.parse(
                  Instant.ofEpochMilli(event.timestamp()), event.logStreamName(), event.message())
              .ifPresent(events::add);
        }
      }
      request.nextToken(page.nextToken());
    } while (page.nextToken() != null && Instant.now().isBefore(deadline));
    boolean isComplete = page.nextToken() == null;
    if (!isComplete) {
      searchNote =
          Optional.of(
              "Only part of the log group %s was searched for errors. See \"Read the log\" in docs/operate/alarms.md."
                  .formatted(group));
    }
    return ErrorEvent.explainNewestFailure(events)
        .map(event -> new LoggedError(event.time(), event.message(), isComplete));
  }
}
