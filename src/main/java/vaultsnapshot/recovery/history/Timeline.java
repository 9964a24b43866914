package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.catalog.BucketOverview;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.foreign.FileStart;
import vaultsnapshot.recovery.history.HistoryFile.State;
import vaultsnapshot.recovery.history.SnapshotFolder.Listed;

/**
 * The files of a history, newest first by the time in their archives. Names can't be trusted for
 * that: most jobs write local time, and some mark it as UTC.
 *
 * <p>Each time costs a request. So this class reads the files that were stored last, and stops as
 * soon as no other file can be newer than the requested one.
 */
public final class Timeline implements AutoCloseable {
  /** How far the server's clock may be ahead of the storage's. */
  public static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

  /**
   * The fewest and the most files to read in one round. Rounds grow, so that a long way takes few
   * of them.
   */
  private static final int MIN_ROUND = ParallelCalls.DEFAULT_THREADS;

  private static final int MAX_ROUND = 250;

  /** This program's receipts, which aren't worth a request, and its subfolders. */
  private static final Pattern OWN_NAMES =
      Pattern.compile("\\d{8}T\\d{6}Z(-[a-z0-9-]+)?\\.json|audit/|spare-keys/");

  private static final Comparator<HistoryFile> OLDEST_FIRST =
      Comparator.comparing(HistoryFile::time)
          .thenComparingLong(HistoryFile::raftIndex)
          .thenComparing(HistoryFile::name);

  private final HistoryAddress address;
  private final SnapshotFolder folder;
  private final Progress progress;

  private boolean isListed;
  private final Set<String> skippedFolders = new TreeSet<>();

  /**
   * The history's files, with those that may be newest first. The first {@link #probed} were read.
   */
  private final List<Listed> listed = new ArrayList<>();

  private int probed;
  private int unrelated;

  /** The files that were read, but that an unread file may still precede. */
  private final PriorityQueue<HistoryFile> pending = new PriorityQueue<>(OLDEST_FIRST.reversed());

  private final List<HistoryFile> ordered = new ArrayList<>();

  /** Receives the number of files that were read, after each round. */
  @FunctionalInterface
  public interface Progress {
    void reached(int read, int total);
  }

  /** Prepares a timeline, which takes ownership of the folder. Reads nothing yet. */
  public Timeline(HistoryAddress address, SnapshotFolder folder, Progress progress) {
    this.address = address;
    this.folder = folder;
    this.progress = progress;
  }

  public SnapshotFolder folder() {
    return folder;
  }

  /** Returns the file at a position, where 0 is the newest, or nothing after the oldest. */
  public Optional<HistoryFile> get(int position) throws IOException, InterruptedException {
    list();
    while (ordered.size() <= position) {
      if (!pending.isEmpty()
          && (probed == listed.size()
              || pending.element().time().isAfter(limitOf(listed.get(probed))))) {
        ordered.add(pending.remove());
      } else if (probed < listed.size()) {
        readRound();
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(ordered.get(position));
  }

  /**
   * Returns the files that were read so far, in no order. They include all that were stored after
   * the time of one that {@link #get} returned.
   */
  public List<HistoryFile> known() {
    return Stream.concat(ordered.stream(), pending.stream()).toList();
  }

  /** Returns the names of all files, including unrelated ones. */
  public List<String> names() throws IOException, InterruptedException {
    list();
    return listed.stream().map(Listed::name).toList();
  }

  /**
   * Returns how many of the files that were read so far have neither the name nor the content of a
   * snapshot.
   */
  public int unrelated() {
    return unrelated;
  }

  /** Returns the subfolders that aren't part of the history. */
  public Set<String> skippedFolders() throws IOException, InterruptedException {
    list();
    return Collections.unmodifiableSet(skippedFolders);
  }

  private void list() throws IOException, InterruptedException {
    if (isListed) {
      return;
    }
    List<Listed> all = folder.list();
    if (all.size() > SnapshotFolder.MAX_NAMES) {
      throw new InvalidInputException(
          "--history",
          "%s has more than %d files. Specify a folder further down, such as that of one cluster or year"
              .formatted(Printable.line(address.folder()), SnapshotFolder.MAX_NAMES));
    }
    for (Listed file : all) {
      HistoryAddress.skippedSubfolder(file.name())
          .filter(name -> !OWN_NAMES.matcher(name).matches())
          .ifPresent(skippedFolders::add);
      if (address.includes(file.name()) && !OWN_NAMES.matcher(file.name()).matches()) {
        listed.add(file);
      }
    }
    listed.sort(Comparator.comparing(Listed::storedAt).reversed());
    isListed = true;
  }

  private Instant limitOf(Listed file) {
    return folder.latestTime(file).plus(CLOCK_SKEW);
  }

  private void readRound() throws IOException, InterruptedException {
    int end = Math.min(listed.size(), probed + Math.clamp(probed, MIN_ROUND, MAX_ROUND));
    List<Listed> round = listed.subList(probed, end);
    Map<Listed, SnapshotFolder.Probe> probes = new ConcurrentHashMap<>();
    // Send the first request from the caller's thread, because renewing AWS credentials can prompt
    // for an MFA code.
    probes.put(round.getFirst(), probe(round.getFirst()));
    ParallelCalls.run(calls -> {
      for (Listed file : round.subList(1, round.size())) {
        calls.add(() -> probes.put(file, probe(file)));
      }
    });
    probes.forEach(this::add);
    probed = end;
    progress.reached(probed, listed.size());
  }

  private SnapshotFolder.Probe probe(Listed file) throws IOException, InterruptedException {
    // S3 rejects a range of an empty object.
    return file.sizeBytes() == 0
        ? new SnapshotFolder.Read(FileStart.of(new byte[0]), "")
        : folder.probe(file);
  }

  private void add(Listed file, SnapshotFolder.Probe probe) {
    switch (probe) {
      case SnapshotFolder.Deleted _ -> {}
      case SnapshotFolder.Refused(State state, String reason) ->
          pending.add(HistoryFile.withProblem(file, state, reason));
      case SnapshotFolder.Read(FileStart.Snapshot snapshot, String version) ->
          pending.add(dated(file, snapshot, version));
      case SnapshotFolder.Read(FileStart.Other other, String _) -> {
        if (other.mayHoldSnapshot() || BucketOverview.looksLikeSnapshot(file.name())) {
          pending.add(
              HistoryFile.withProblem(
                  file, file.sizeBytes() == 0 ? State.EMPTY : State.UNUSABLE, other.problem()));
        } else {
          unrelated++;
        }
      }
    }
  }

  private HistoryFile dated(Listed file, FileStart.Snapshot snapshot, String version) {
    if (snapshot.time().isAfter(limitOf(file))) {
      return HistoryFile.withProblem(
          file,
          State.MISDATED,
          "Its archive has the time %s, which was still in the future when it was stored. Check the server's clock. To use it anyway, pass it by name."
              .formatted(snapshot.time()));
    }
    return new HistoryFile(
        file.name(),
        snapshot.time(),
        file.storedAt(),
        file.sizeBytes(),
        snapshot.raftIndex(),
        version,
        State.UNVERIFIED,
        Optional.empty());
  }

  @Override
  public void close() {
    folder.close();
  }
}
