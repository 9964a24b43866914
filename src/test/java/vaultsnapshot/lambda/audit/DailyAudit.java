package vaultsnapshot.lambda.audit;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.telemetry.Log;

/** Runs the audit's checks of retention, and keeps their record in memory. */
public final class DailyAudit {
  private Optional<AuditRecord> previous = Optional.empty();

  private int newProblems;

  /** Returns how many problems of the last run were new. */
  public int newProblems() {
    return newProblems;
  }

  /** Returns the problems. */
  public List<String> run(SnapshotCatalog catalog, Instant now)
      throws IOException, InterruptedException {
    Log log = Log.to(new PrintStream(OutputStream.nullOutputStream()), () -> now);
    ProblemList problems = new ProblemList(log);
    previous.ifPresent(problems::loadKnown);
    SnapshotListing listing = catalog.readListing();
    RetentionDays days = catalog.bucket().settings().retentionDays().orElseThrow();
    AuditRecordStore.EarlierAudits history =
        new AuditRecordStore.EarlierAudits(previous, false, true);
    List<AuditRecord.Loss> losses =
        new LossCheck(catalog, listing, days, history, now, problems).run();
    RetentionCheck check = new RetentionCheck(catalog, listing, days, problems);
    check.checkNewestTags();
    check.checkDecreases();
    List<AuditRecord.AuditEntry> entries =
        new TagCheck(catalog, listing, now, problems, log)
            .run(Audit.pairWithRecord(listing.snapshots(), previous)).stream()
                .map(ReadBackCheck.TrackedSnapshot::entry)
                .toList();
    previous =
        Optional.of(
            new AuditRecord(
                now,
                entries,
                losses,
                problems.texts(),
                problems.codedProblems(),
                List.of(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(check.retentionDays().text()),
                Optional.empty()));
    newProblems = problems.newCount();
    return problems.texts();
  }
}
