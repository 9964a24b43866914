package vaultsnapshot.cli.advice;

import static vaultsnapshot.cli.advice.CommandRenderer.InheritedSetting.HISTORY;
import static vaultsnapshot.cli.advice.CommandRenderer.InheritedSetting.NAMESPACE;
import static vaultsnapshot.cli.advice.CommandRenderer.InheritedSetting.PARALLELISM;
import static vaultsnapshot.cli.advice.CommandRenderer.InheritedSetting.SHARED_OPTIONS;
import static vaultsnapshot.cli.advice.CommandRenderer.InheritedSetting.SPARE_KEY;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.IdentityPath;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/**
 * Renders suggested commands so that they work when pasted. Each command starts on a new line, and
 * its indentation keeps it from being word-wrapped.
 *
 * @param program the name or path with which the user started the CLI
 * @param namespace the user's {@code VAULT_NAMESPACE}, to which paths in commands are relative
 * @param addresses the address variables that the user set, {@code VAULT_ADDR} or {@code BAO_ADDR},
 *     with their values
 * @param isClusterExplicit whether even a command that asks before it writes names its cluster and
 *     namespace
 * @param bucketOptions the {@code --cluster}, {@code --profile} and {@code --region} that find the
 *     same S3 bucket, each with a leading space
 * @param historyOption the running command's {@code --history} with a leading space, or empty
 * @param parallelism the running command's {@code --parallelism}, which is passed on because the
 *     user may have lowered it to stay within a rate limit quota
 */
public record CommandRenderer(
    String program,
    String namespace,
    Map<String, String> addresses,
    boolean isClusterExplicit,
    String bucketOptions,
    String historyOption,
    int parallelism,
    Optional<Path> spareKeyFile) {
  private static final int MAX_DIFF_PATHS = 5;

  public enum InheritedSetting {
    /** The {@code bucketOptions}, which all commands that use AWS share. */
    SHARED_OPTIONS,
    HISTORY,
    SPARE_KEY,
    PARALLELISM,
    NAMESPACE
  }

  /** Returns the settings that a command accepts. A test compares them with its options. */
  public static Set<InheritedSetting> settingsAcceptedBy(String command) {
    return switch (command) {
      case "recover" -> Set.of(InheritedSetting.values());
      case "undo" -> Set.of(SHARED_OPTIONS, HISTORY, PARALLELISM, NAMESPACE);
      case "diff", "kv" -> Set.of(SHARED_OPTIONS, HISTORY, SPARE_KEY, NAMESPACE);
      case "verify", "usage", "open", "restore" -> Set.of(SHARED_OPTIONS, HISTORY, SPARE_KEY);
      case "list" -> Set.of(SHARED_OPTIONS, HISTORY);
      case "show" -> Set.of(NAMESPACE);
      case "raft", "end-pause" -> Set.of();
      default -> Set.of(SHARED_OPTIONS);
    };
  }

  public static CommandRenderer of(CommandContext context) {
    return of(context, ParallelCalls.DEFAULT_THREADS, Optional.empty());
  }

  public static CommandRenderer of(
      CommandContext context, int parallelism, Optional<Path> spareKeyFile) {
    Map<String, String> addresses =
        Stream.of("VAULT_ADDR", "BAO_ADDR")
            .filter(name -> !context.variables().getOrDefault(name, "").isBlank())
            .collect(
                Collectors.toMap(name -> name, name -> context.variables().getOrDefault(name, "")));
    return new CommandRenderer(
        CommandContext.programName(),
        context.namespace(),
        addresses,
        /* isClusterExplicit= */ false,
        context.bucketOptionsToSuggest(),
        context.historyOption().commandSuffix(),
        parallelism,
        spareKeyFile);
  }

  /** Returns a renderer that repeats the typed command, whose arguments include its options. */
  static CommandRenderer forTypedCommand(CommandContext context) {
    return withoutOptions(context.namespace(), of(context).addresses());
  }

  private static CommandRenderer withoutOptions(String namespace, Map<String, String> addresses) {
    return new CommandRenderer(
        CommandContext.programName(),
        namespace,
        addresses,
        /* isClusterExplicit= */ false,
        /* bucketOptions= */ "",
        /* historyOption= */ "",
        ParallelCalls.DEFAULT_THREADS,
        /* spareKeyFile= */ Optional.empty());
  }

  /** Returns a renderer that carries over nothing from the running command. */
  public static CommandRenderer standalone() {
    return standalone("");
  }

  public static CommandRenderer standalone(String namespace) {
    return withoutOptions(namespace, /* addresses= */ Map.of());
  }

  /** Returns a renderer for commands that may be run much later, or in another shell. */
  public CommandRenderer withExplicitCluster() {
    return withExplicitCluster(namespace, addresses);
  }

  private CommandRenderer withExplicitCluster(String namespace, Map<String, String> addresses) {
    return new CommandRenderer(
        program,
        namespace,
        addresses,
        /* isClusterExplicit= */ true,
        bucketOptions,
        historyOption,
        parallelism,
        spareKeyFile);
  }

  /**
   * Returns a renderer for commands that must reach this address. They override each address
   * variable that the user set, because the CLI refuses two that disagree.
   */
  public CommandRenderer withAddress(URI address) {
    Map<String, String> newAddresses =
        (addresses.isEmpty() ? Stream.of("VAULT_ADDR") : addresses.keySet().stream())
            .collect(Collectors.toMap(name -> name, _ -> address.toString()));
    return withExplicitCluster(namespace, newAddresses);
  }

  /** Returns a renderer for commands whose paths start at the root namespace. */
  public CommandRenderer inRootNamespace() {
    return withExplicitCluster(/* namespace= */ "", addresses);
  }

  /** Returns a line to paste, or nothing if a path can't be expressed as an argument. */
  public Optional<String> render(CliCommand command) {
    return command.words(namespace).map(this::onNewLine);
  }

  public String onNewLine(String... arguments) {
    return onNewLine(List.of(arguments));
  }

  public String onNewLine(List<String> arguments) {
    return "\n  " + inline(arguments);
  }

  private String onNewLine(CommandWords words) {
    return onNewLine(words.toListIfUnambiguous().orElseThrow());
  }

  /** Returns a command with these arguments, for the end of a sentence or a JSON field. */
  public String inline(String... arguments) {
    return inline(List.of(arguments));
  }

  public String inline(List<String> arguments) {
    Set<InheritedSetting> accepted = settingsAcceptedBy(arguments.getFirst());
    List<String> words = new ArrayList<>(arguments);
    if (spareKeyFile.isPresent() && accepted.contains(SPARE_KEY)) {
      words.addAll(List.of("--spare-key", spareKeyFile.get().toString()));
    }
    if (parallelism != ParallelCalls.DEFAULT_THREADS && accepted.contains(PARALLELISM)) {
      words.addAll(List.of("--parallelism", Integer.toString(parallelism)));
    }
    return "%s%s %s%s%s"
        .formatted(
            variablesFor(arguments),
            program,
            words.stream().map(ShellText::quote).collect(Collectors.joining(" ")),
            accepted.contains(HISTORY) ? historyOption : "",
            accepted.contains(SHARED_OPTIONS) ? bucketOptions : "");
  }

  /**
   * Returns the variables that precede a command. The user may have set them for the running
   * command only, so a command that writes without asking never relies on those of the shell.
   */
  private String variablesFor(List<String> arguments) {
    boolean namesCluster =
        isClusterExplicit
            || arguments.stream().anyMatch(word -> word.matches("(-y|--yes|--confirm)(=.*)?"));
    Map<String, String> variables = new TreeMap<>(namesCluster ? addresses : Map.of());
    if (settingsAcceptedBy(arguments.getFirst()).contains(NAMESPACE)
        && (namesCluster || !namespace.isEmpty())) {
      // An empty value wouldn't override BAO_NAMESPACE.
      variables.put("VAULT_NAMESPACE", namespace.isEmpty() ? "root" : namespace);
      if (!namespace.isEmpty()) {
        // Another namespace in the shell's BAO_NAMESPACE would stop recover and undo.
        variables.put("BAO_NAMESPACE", namespace);
      }
    }
    return assignments(variables);
  }

  private static String assignments(Map<String, String> variables) {
    return variables.entrySet().stream()
        .map(variable -> variable.getKey() + "=" + ShellText.quote(variable.getValue()) + " ")
        .collect(Collectors.joining());
  }

  private CommandWords startCommand(String... firstWords) {
    return new CommandWords(namespace, firstWords);
  }

  /** Returns a {@code diff --since} command that shows when the data at these paths changed. */
  public String diffSinceLine(List<FullPath> paths) {
    return startCommand("diff", "--since", "7d")
        .addOptionPerPath("--path", paths)
        .toListIfUnambiguous()
        .filter(_ -> paths.size() <= MAX_DIFF_PATHS)
        .map(this::onNewLine)
        .orElseGet(() -> onNewLine(startCommand("diff", "--since", "7d")));
  }

  /** Returns a {@code diff}. Without {@code to}, it compares with the running cluster. */
  public String diffCommandLine(String from, Optional<String> to, List<String> options) {
    CommandWords words = startCommand("diff").addOperand(from);
    to.ifPresent(words::addOperand);
    options.forEach(words::add);
    return onNewLine(words);
  }

  public Optional<String> kvGetVersionLine(FullPath path, String version, String snapshot) {
    return startCommand("kv", "get")
        .addPath(path)
        .add("--secret-version", version, "--snapshot")
        .addOperand(snapshot)
        .toListIfUnambiguous()
        .map(this::onNewLine);
  }

  public String showPlanLine(Path savedPlan) {
    return onNewLine(startCommand("show").addOperand(savedPlan.toString()));
  }

  public String applyPlanLine(String subcommand, Path savedPlan) {
    return onNewLine(startCommand(subcommand, "--plan").addOperand(savedPlan.toString()));
  }

  public String quotedPath(FullPath path) {
    return ShellText.quote(path.relativeTo(namespace));
  }

  public String vaultLine(String subcommand, String arguments) {
    return "\n  vault %s %s%s"
        .formatted(
            subcommand,
            namespace.isEmpty() ? "" : "-namespace=" + ShellText.quote(namespace) + " ",
            arguments);
  }

  /**
   * Returns a {@code vault} or {@code bao} command that ignores the user's namespace, on a line of
   * its own. Call {@link #withAddress} first, because those programs don't accept a list of
   * addresses.
   */
  public String rootNamespaceLine(String vaultOrBao, List<String> arguments) {
    Map<String, String> variables = new TreeMap<>(addresses);
    // Vault's CLI doesn't read BAO_ADDR.
    addresses.values().forEach(address -> variables.putIfAbsent("VAULT_ADDR", address));
    return "\n  %s%s%s %s"
        .formatted(
            assignments(variables),
            namespace.isEmpty() ? "" : "VAULT_NAMESPACE= BAO_NAMESPACE= ",
            vaultOrBao,
            arguments.stream().map(ShellText::quote).collect(Collectors.joining(" ")));
  }

  /** Returns the commands that show the aliases of an entity or group, and delete one of them. */
  public String deleteAliasLines(FullPath owner) {
    Optional<IdentityPath> identity = IdentityPath.parseNamePath(owner.text());
    FullPath alias =
        identity
            .map(path -> new FullPath(path.mountPath() + path.kind() + "-alias/id/ALIAS_ID"))
            .orElse(owner);
    String deleteLine = vaultLine("delete", quotedPath(alias));
    if (identity.isEmpty() || UrlPaths.worksInVaultCli(owner.text())) {
      return vaultLine("read -format=json", quotedPath(owner)) + deleteLine;
    }
    // The name doesn't work in a path, so pass it as a parameter.
    FullPath lookup = new FullPath(identity.get().mountPath() + "lookup/" + identity.get().kind());
    String name = ShellText.quote("name=" + identity.get().name().orElseThrow());
    return vaultLine("write -format=json", quotedPath(lookup) + " " + name) + deleteLine;
  }
}
