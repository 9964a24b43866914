package vaultsnapshot.recovery.history;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.ParallelCalls;
import vaultsnapshot.recovery.history.SnapshotFolder.Listed;

/**
 * The files of a history, newest first by the time in their archives. Names can't be trusted for
 * that: most jobs write local time, and some mark it as UTC.
 *
 * <p>Each time costs a request. So this class reads the files that were stored last, and stops as
 * soon as no other file can be newer than the requested one.
 *
 * <p>A file that may be a snapshot but has no usable time stays in the order with its problem, so
 * that a search or {@code diff --since} reports it.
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

  private final HistoryAddress address;
  private final SnapshotFolder folder;
  private final Progress progress;
  private final FileProbes probes;

  private boolean isListed;
  private List<String> skippedFolders = List.of();
  private List<HistoryFile> tierConflict = List.of();
  private Companions companions;

  /**
   * The history's files, with those that may be newest first. The first {@link #probed} were read.
   */
  private List<Listed> listed = List.of();

  private int probed;
  private int ignoredCompanions;

  /** The files that were read, but that an unread file may still precede. */
  private final PriorityQueue<HistoryFile> pending = new PriorityQueue<>(HistoryFile.NEWEST_FIRST);

  private final List<HistoryFile> ordered = new ArrayList<>();
  private final List<HistoryFile> withoutCopies = new ArrayList<>();

  /** Receives the number of files that were read, after each round. */
  @FunctionalInterface
  public interface Progress {
    void reached(int read, int total);
  }

  /** Prepares a timeline, which takes ownership of the folder. Reads nothing yet. */
  public Timeline(HistoryAddress address, SnapshotFolder folder, Progress progress) {
    this(address, folder, progress, new FileProbes(folder));
  }

  private Timeline(
      HistoryAddress address, SnapshotFolder folder, Progress progress, FileProbes probes) {
    this.address = address;
    this.folder = folder;
    this.progress = progress;
    this.probes = probes;
    companions = new Companions(listed, probes);
  }

  public SnapshotFolder folder() {
    return folder;
  }

  /**
   * Returns the file at a position, where 0 is the newest, or nothing after the oldest. Further
   * copies of a snapshot in tiers have no position.
   */
  public Optional<HistoryFile> get(int position) throws IOException, InterruptedException {
    return readUpTo(position, withoutCopies);
  }

  /** Like {@link #get}, but counts every copy. */
  public Optional<HistoryFile> getWithCopies(int position)
      throws IOException, InterruptedException {
    return readUpTo(position, ordered);
  }

  private Optional<HistoryFile> readUpTo(int position, List<HistoryFile> files)
      throws IOException, InterruptedException {
    list();
    while (files.size() <= position) {
      if (!pending.isEmpty()
          && (probed == listed.size()
              || pending.element().time().isAfter(probes.limitOf(listed.get(probed))))) {
        HistoryFile next = pending.remove();
        ordered.add(next);
        if (withoutCopies.isEmpty() || !next.isCopyOf(withoutCopies.getLast())) {
          withoutCopies.add(next);
        }
      } else if (probed < listed.size()) {
        readRound();
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(files.get(position));
  }

  /** Returns the position of a file that {@link #get} returns. */
  public int positionOf(HistoryFile file) throws IOException, InterruptedException {
    int position = 0;
    while (!get(position).orElseThrow().equals(file)) {
      position++;
    }
    return position;
  }

  /** Returns the position of the first file that matches, counting every copy. */
  public OptionalInt positionWithCopies(Predicate<HistoryFile> wanted)
      throws IOException, InterruptedException {
    for (int position = 0; getWithCopies(position).isPresent(); position++) {
      if (wanted.test(ordered.get(position))) {
        return OptionalInt.of(position);
      }
    }
    return OptionalInt.empty();
  }

  /**
   * Returns the files that were read so far, in no order. They include all that were stored after
   * the time of one that {@link #get} returned.
   */
  public List<HistoryFile> known() {
    return Stream.concat(ordered.stream(), pending.stream()).toList();
  }

  /**
   * Returns the one file that several names stand for: the only one outside the tiers, or else the
   * best copy. Returns nothing if they may be different snapshots.
   */
  public Optional<String> preferredAmong(Set<String> names)
      throws IOException, InterruptedException {
    List<String> outside = names.stream().filter(name -> !Subfolders.isInTier(name)).toList();
    if (!outside.isEmpty()) {
      return outside.size() == 1 ? Optional.of(outside.getFirst()) : Optional.empty();
    }
    List<HistoryFile> copies = new ArrayList<>();
    for (Listed file : listed) {
      if (names.contains(file.name())) {
        probes.read(List.of(file)).stream()
            .filter(read -> read.state() != HistoryFile.State.ARCHIVED)
            .forEach(copies::add);
        // The broken file may be the one that the user means.
        if (probes.isUnrelated(file)
            || copies.stream().anyMatch(copy -> copy.problem().isPresent())) {
          return Optional.empty();
        }
        if (copies.size() > 1 && !copies.getLast().isCopyOf(copies.getFirst())) {
          return Optional.empty();
        }
      }
    }
    return copies.stream().min(HistoryFile.NEWEST_FIRST).map(HistoryFile::name);
  }

  /**
   * Returns the snapshot that would be selected instead of a tier's if there were no tiers, among
   * those read or sampled.
   */
  Optional<HistoryFile> alternativeOutsideTiers(HistoryFile chosen) {
    if (!chosen.isInTier()) {
      return Optional.empty();
    }
    return probes
        .readSoFar()
        .filter(
            file -> file.isSelectable() && !file.isInTier() && !file.time().isAfter(chosen.time()))
        .min(HistoryFile.NEWEST_FIRST);
  }

  /** Returns the sampled snapshots, newest first, if their indexes cast doubt on a tier's file. */
  public List<HistoryFile> conflictAbout(HistoryFile file) {
    return file.isInTier() ? tierConflict : List.of();
  }

  /**
   * Returns the files to compare one with, including itself. The tiers must neither stop nor slow
   * down a run that needs nothing from them. The result shares this folder, so don't close it.
   */
  public Timeline peersOf(HistoryFile file) throws IOException, InterruptedException {
    return file.isInTier() ? this : withoutTiers();
  }

  private Timeline withoutTiers() throws IOException, InterruptedException {
    list();
    Timeline view = new Timeline(address, folder, (_, _) -> {}, probes);
    view.listed = listed.stream().filter(file -> !Subfolders.isInTier(file.name())).toList();
    view.companions = companions;
    view.isListed = true;
    return view.listed.size() == listed.size() ? this : view;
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
  public long unrelated() {
    return listed.stream().limit(probed).filter(probes::isUnrelated).count();
  }

  /** Returns how many of the files that were read so far only accompany a snapshot. */
  public int ignoredCompanions() {
    return ignoredCompanions;
  }

  /** Returns the subfolders that aren't part of the history. */
  public List<String> skippedFolders() throws IOException, InterruptedException {
    list();
    return skippedFolders;
  }

  private void list() throws IOException, InterruptedException {
    if (isListed) {
      return;
    }
    FolderContents contents = FolderContents.list(address, folder);
    tierConflict = TierCheck.findConflict(contents, probes);
    if (TierCheck.overrulesTiers(tierConflict)) {
      contents = contents.withoutTiers();
    }
    listed = contents.files();
    skippedFolders = contents.skippedFolders();
    companions = new Companions(listed, probes);
    isListed = true;
  }

  private void readRound() throws IOException, InterruptedException {
    int end = Math.min(listed.size(), probed + Math.clamp(probed, MIN_ROUND, MAX_ROUND));
    List<HistoryFile> round = probes.read(listed.subList(probed, end));
    List<HistoryFile> kept = new ArrayList<>();
    for (HistoryFile file : round) {
      if (!companions.includes(file)) {
        kept.add(file);
      }
    }
    pending.addAll(kept);
    ignoredCompanions += round.size() - kept.size();
    probed = end;
    progress.reached(probed, listed.size());
  }

  @Override
  public void close() {
    folder.close();
  }
}
