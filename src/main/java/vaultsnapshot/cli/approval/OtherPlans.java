package vaultsnapshot.cli.approval;

import java.io.IOException;
import java.util.List;

/** Choices at an approval prompt that end it, so that the command can show another plan instead. */
public interface OtherPlans {

  /** Returns the choices for the menu, such as {@code [f]ields}. */
  List<String> labels();

  boolean matches(String answer);

  /** Asks what the choice needs, and returns false if the user goes back to the current plan. */
  boolean choose(String answer) throws IOException, InterruptedException;

  boolean isChosen();
}
