package vaultsnapshot.programs.bench;

import static vaultsnapshot.programs.bench.SampleSnapshots.DIFF;
import static vaultsnapshot.programs.bench.SampleSnapshots.GET;
import static vaultsnapshot.programs.bench.SampleSnapshots.USAGE;
import static vaultsnapshot.programs.bench.SampleSnapshots.VERIFY;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import vaultsnapshot.support.servers.WorkFolder;

/** Compares the commands that read a snapshot with {@code gunzip | sha256sum}. */
final class ReadBench {
  private ReadBench() {}

  /** Returns the measured candidates. The first is the one to compare with. */
  static List<Candidate> measure(int megabytes) throws IOException, InterruptedException {
    try (WorkFolder folder = WorkFolder.temporary("bench")) {
      SampleSnapshots samples = SampleSnapshots.create(folder, megabytes);
      String pipeline = "gunzip < '%s' | sha256sum > /dev/null".formatted(samples.first());
      List<Candidate> candidates = new ArrayList<>();
      candidates.add(
          new Candidate("`gunzip | sha256sum`", () -> Cost.ofCommand(pipeline, Map.of())));
      for (SampleSnapshots.Command command : List.of(VERIFY, GET, samples.list(), USAGE, DIFF)) {
        candidates.addAll(
            Candidate.forEachBuild(
                command.name(), jar -> samples.run(CommandJvm.command(jar), command)));
      }
      return Candidate.measure(candidates);
    }
  }
}
