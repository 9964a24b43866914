package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.history.HistoryAddress;
import vaultsnapshot.recovery.history.HistoryFile;

/**
 * Checks that a history has only one cluster's snapshots, in their true order. Other tools record
 * no cluster ID, and no checksum covers an archive's time. But a cluster's Raft index never
 * decreases, even in a restore.
 *
 * @param drops a description of each place where a snapshot has a lower index than the one before
 *     it, newest first
 */
public record RaftIndexOrder(HistoryAddress address, List<String> drops) {
  private static final int COMPARED = 10;

  /** Compares the snapshot at a position with the ten before it. */
  public static RaftIndexOrder from(ExternalHistory history, int start)
      throws IOException, InterruptedException {
    List<HistoryFile> files = new ArrayList<>();
    for (int position = start;
        files.size() <= COMPARED && history.timeline().get(position).isPresent();
        position++) {
      history.timeline().get(position).filter(HistoryFile::isSelectable).ifPresent(files::add);
    }
    List<String> drops = new ArrayList<>();
    for (int i = 1; i < files.size(); i++) {
      HistoryFile newer = files.get(i - 1);
      HistoryFile older = files.get(i);
      if (newer.raftIndex() < older.raftIndex()) {
        drops.add(
            Printable.line(
                "%s has the Raft index %d, but the earlier %s already had %d"
                    .formatted(newer.name(), newer.raftIndex(), older.name(), older.raftIndex())));
      }
    }
    return new RaftIndexOrder(history.address(), drops);
  }

  /** Fails if the snapshots alternate between clusters, and warns about a single drop. */
  void require(CommandContext context) throws ExplainedException {
    if (drops.size() > 1) {
      throw new ExplainedException(
          describeSeveral() + " A time could select the wrong cluster's snapshot. " + advice());
    }
    warn(context);
  }

  public void warn(CommandContext context) {
    if (drops.size() == 1) {
      context.warnOnce(
          "Warning: %s. Either the cluster was rebuilt in between, or one of them comes from another cluster or has a wrong time."
              .formatted(drops.getFirst()));
    } else if (drops.size() > 1) {
      context.warnOnce("Warning: " + describeSeveral() + " " + advice());
    }
  }

  private String describeSeveral() {
    return "%s seems to have the snapshots of several clusters, because their Raft index keeps going down. For example, %s."
        .formatted(Printable.line(address.text()), drops.getFirst());
  }

  private String advice() {
    return "Pass a snapshot by name, or select one cluster's files by the start of their names, as in --history "
        + Printable.shellWord(address.folder() + "NAME*");
  }
}
