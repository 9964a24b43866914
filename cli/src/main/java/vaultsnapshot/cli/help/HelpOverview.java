package vaultsnapshot.cli.help;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.core.config.Version;

/** The top-level help of {@code vault-snapshot}, which lists all commands grouped by purpose. */
public final class HelpOverview {
  private static final int WIDTH = 80;

  /** The smallest help width that picocli accepts. */
  private static final int MIN_WIDTH = 55;

  private record Group(String purpose, List<String> commands) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("Set up", List.of("setup", "check", "spare-key")),
          new Group(
              "Back up and monitor", List.of("status", "backup", "snapshot", "list", "verify")),
          new Group("Inspect snapshots", List.of("diff", "kv", "open", "usage")),
          new Group(
              "Recover data", List.of("recover", "undo", "show", "restore", "end-pause", "raft")),
          new Group("Other commands", List.of("help", "version", "completion")));

  private HelpOverview() {}

  /** Sets the help's layout for all commands, and the grouped command list for the root command. */
  public static void configure(CommandLine root, Layout layout) {
    root.setUsageHelpWidth(layout.isPlain() ? WIDTH : Math.clamp(layout.width(), MIN_WIDTH, WIDTH));
    applyHelpStyle(root);
    root.getCommandSpec().usageMessage().descriptionHeading("").commandListHeading("%n");
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, _ -> layout.wrap(formatCommandList(root)));
  }

  /** The top-level help needs only the name and header, and reflection on options is slow. */
  public static CommandSpec stubOf(Object command) {
    Command annotation = command.getClass().getAnnotation(Command.class);
    CommandSpec stub = CommandSpec.create().name(annotation.name());
    stub.usageMessage().header(annotation.header());
    return stub;
  }

  private static void applyHelpStyle(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    // Set the version on every subcommand, or its --version option would print nothing.
    spec.version("vault-snapshot " + Version.NUMBER);
    UsageMessageSpec usage = spec.usageMessage();
    usage.abbreviateSynopsis(true).sortOptions(false).synopsisHeading("%nUsage: ");
    usage.descriptionHeading("%n").parameterListHeading("%n").optionListHeading("%n");
    usage
        .commandListHeading("%nCommands:%n")
        .footerHeading("%nExamples:%n")
        .longOptionsMaxWidth(24);
    command.getSubcommands().values().forEach(HelpOverview::applyHelpStyle);
  }

  private static String formatCommandList(CommandLine root) {
    List<String> groups = new ArrayList<>();
    for (Group group : GROUPS) {
      StringBuilder text = new StringBuilder(group.purpose() + ":\n");
      for (String name : group.commands()) {
        CommandSpec command =
            Objects.requireNonNull(root.getSubcommands().get(name)).getCommandSpec();
        text.append("  %-12s%s\n".formatted(name, command.usageMessage().header()[0]));
      }
      groups.add(text.toString());
    }
    return String.join("\n", groups);
  }
}
