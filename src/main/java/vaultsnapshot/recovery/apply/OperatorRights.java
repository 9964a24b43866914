package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.util.List;

/** What the command's own token may do before the first write. */
public interface OperatorRights {
  /** Returns the same steps, with {@link WriteStep#isDenied} set. */
  List<WriteStep> markDenied(List<WriteStep> steps) throws IOException, InterruptedException;

  PolicySources sources() throws IOException, InterruptedException;
}
