package vaultsnapshot.stack.samconfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.arns.Arn;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TextDecoder;
import vaultsnapshot.stack.samconfig.Toml.Token;

/** The settings of one stack in {@code samconfig.toml}. SAM calls them an environment. */
public final class SamConfigEnv {
  public static final String DEFAULT_NAME = "default";
  public static final String SECRET_ARN_PARAMETER = "CredentialsSecretArn";
  public static final String BOUNDARY_ARN_PARAMETER = "PermissionsBoundaryArn";

  private static final int MAX_BYTES = 1_000_000;
  public static final String OVERRIDES_KEY = "parameter_overrides";

  /**
   * Matches {@code Name=value} or {@code ParameterKey=Name,ParameterValue=value}, the two forms
   * that SAM accepts. Group 1 is the name, and group 2 the value with any quotes.
   */
  private static final Pattern PARAMETER_PATTERN =
      Pattern.compile(
          "(?<!\\S)(?:ParameterKey=)?[\"']?(\\w++)[\"']?(?:,ParameterValue)?=(\"(?:\\\\.|[^\"\\\\])*+\"|'[^']*+'|(?:\\\\.|[^\\s\"\\\\])*+)");

  private final Path file;
  private final Toml toml;
  private final String environmentName;

  public SamConfigEnv(Path file, Toml toml, String environmentName) {
    this.file = file;
    this.toml = toml;
    this.environmentName = environmentName;
  }

  /** Reads the file, and returns its default environment. */
  public static SamConfigEnv read(Path file) throws IOException {
    String name = file.toString();
    Optional<Path> yaml = findYaml(file);
    if (yaml.isPresent()) {
      throw new InvalidInputException(
          yaml.get()
              + " is YAML, but this command can only read and edit TOML. Write its settings into samconfig.toml, which SAM prefers if both exist.");
    }
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new InvalidInputException(
          name
              + " can't be read. Run this command in the directory that contains template.yaml and samconfig.toml.");
    }
    if (Files.size(file) <= MAX_BYTES) {
      String text = TextDecoder.decode(Files.readAllBytes(file));
      boolean isBinary = text.contains("\0") || text.contains("\uFFFD");
      if (!isBinary) {
        return new SamConfigEnv(file, new Toml(name, text), DEFAULT_NAME);
      }
    }
    throw new InvalidInputException(name + " must be a UTF-8 text file of at most 1 MB.");
  }

  /**
   * Returns the YAML configuration that SAM would use for this path, if any: the file itself if it
   * is YAML, or a samconfig.yaml or samconfig.yml if samconfig.toml is missing.
   */
  public static Optional<Path> findYaml(Path file) {
    Stream<Path> candidates =
        file.endsWith("samconfig.toml") && !Files.exists(file)
            ? Stream.of("samconfig.yaml", "samconfig.yml").map(file::resolveSibling)
            : Stream.of(file).filter(candidate -> candidate.toString().matches("(?i).*\\.ya?ml"));
    return candidates.filter(Files::exists).findFirst();
  }

  public Path file() {
    return file;
  }

  public String environmentName() {
    return environmentName;
  }

  public SamConfigEnv forEnvironment(String other) {
    return new SamConfigEnv(file, toml, other);
  }

  public String fileText() {
    return toml.fileText();
  }

  public List<SamConfigEnv> allEnvs() {
    return toml.topLevelTableNames().stream().map(this::forEnvironment).toList();
  }

  public List<SamConfigEnv> envsAlreadySetUp() throws InvalidInputException {
    List<SamConfigEnv> matches = new ArrayList<>();
    for (SamConfigEnv configEnv : allEnvs()) {
      if (configEnv.isSetUp()) {
        matches.add(configEnv);
      }
    }
    return matches;
  }

  /** Returns whether this environment is for a real cluster, unlike a new one or the sample. */
  public boolean isSetUp() throws InvalidInputException {
    String secretArn = parameter(SECRET_ARN_PARAMETER);
    // Overrides in a TOML table count even without the ARN: "sam deploy --save-params" writes such
    // a table, and drops the parameters that weren't on its command line.
    return secretArn.isEmpty() ? isTomlTable(OVERRIDES_KEY) : !hasPlaceholderSecret();
  }

  public boolean specifiesStackClusterOrSecret() throws InvalidInputException {
    return stackName().isPresent()
        || !clusterName().isEmpty()
        || !parameter(SECRET_ARN_PARAMETER).isEmpty();
  }

  public boolean hasPlaceholderSecret() throws InvalidInputException {
    return parameter(SECRET_ARN_PARAMETER).matches(".*:123456789012:secret:.*-AbCdEf");
  }

  /**
   * Returns the AWS account ID in the ARN of the environment's secret. If the environment isn't set
   * up yet, uses the ARN of its CloudFormation service role or permissions boundary, which must be
   * in the stack's account.
   */
  public Optional<String> accountId() throws InvalidInputException {
    if (isSetUp()) {
      return secretArn().flatMap(Arn::accountId);
    }
    return Stream.of(setting("role_arn").orElse(""), parameter(BOUNDARY_ARN_PARAMETER))
        .flatMap(arn -> Arn.tryFromString(arn).flatMap(Arn::accountId).stream())
        .filter(account -> !account.equals("aws")) // An AWS managed policy has no account.
        .findFirst();
  }

  public Optional<String> region() throws InvalidInputException {
    return setting("region").isPresent() ? setting("region") : secretArn().flatMap(Arn::region);
  }

  private Optional<Arn> secretArn() throws InvalidInputException {
    return Arn.tryFromString(parameter(SECRET_ARN_PARAMETER));
  }

  public Optional<String> stackName() {
    return setting("stack_name");
  }

  public String missingStackNameMessage() {
    return "%s has no stack_name in the environment [%s].".formatted(file, environmentName);
  }

  public String clusterName() throws InvalidInputException {
    return parameter("ClusterName");
  }

  /** Returns a setting of {@code sam deploy}, such as {@code region}. */
  public Optional<String> setting(String key) {
    return settingTokens(key)
        .map(tokens -> tokens.getFirst().decodedText())
        .filter(text -> !text.isEmpty());
  }

  public List<String> settingNames() {
    return Stream.of("global", "deploy")
        .flatMap(commandTable ->
            toml.keys(List.of(environmentName, commandTable, "parameters")).stream())
        .distinct()
        .toList();
  }

  public Optional<List<Token>> settingTokens(String key) {
    return toml.value(settingPath(key));
  }

  Optional<String> rawSetting(String key) {
    return settingTokens(key).map(toml::rawTextOf);
  }

  /** Returns whether a setting is a TOML table, like the tags from {@code --save-params}. */
  public boolean isTomlTable(String key) {
    return !toml.keys(settingPath(key)).isEmpty();
  }

  /** Returns {@code global} if only that table has the setting, and otherwise {@code deploy}. */
  private String commandTableOf(String key) {
    return Stream.of("deploy", "global")
        .filter(commandTable ->
            toml.keys(List.of(environmentName, commandTable, "parameters")).contains(key))
        .findFirst()
        .orElse("deploy");
  }

  private List<String> settingPath(String key) {
    return settingPath(commandTableOf(key), key);
  }

  private List<String> parameterPath(String name) {
    return Stream.concat(settingPath(OVERRIDES_KEY).stream(), Stream.of(name)).toList();
  }

  private List<String> settingPath(String commandTable, String key) {
    return List.of(environmentName, commandTable, "parameters", key);
  }

  /** Parses {@code parameter_overrides}. As in SAM, the last value of a repeated name wins. */
  public Map<String, String> parameters() throws InvalidInputException {
    Map<String, String> valuesByName = new HashMap<>();
    for (Token token : overrideStrings()) {
      PARAMETER_PATTERN
          .matcher(token.decodedText())
          .results()
          .forEach(match -> valuesByName.put(match.group(1), unquote(match.group(2))));
    }
    for (String name : toml.keys(settingPath(OVERRIDES_KEY))) {
      valuesByName.put(name, tableParameter(name));
    }
    return valuesByName;
  }

  /** Returns a template parameter's value, or an empty string if it isn't set. */
  public String parameter(String name) throws InvalidInputException {
    return parameters().getOrDefault(name, "");
  }

  private String tableParameter(String name) throws InvalidInputException {
    List<Token> tokens = toml.value(parameterPath(name)).orElse(List.of());
    if (tokens.size() != 1 || !name.matches("\\w+")) {
      throw new InvalidInputException(
          file.toString(),
          "the parameter %s of [%s] can't be read. Write it as Name = \"value\"."
              .formatted(name, environmentName));
    }
    return unquote(tokens.getFirst().decodedText());
  }

  static String unquote(String text) {
    return text.replaceAll("^([\"'])(.*)\\1$", "$2");
  }

  private List<Token> overrideStrings() throws InvalidInputException {
    List<Token> tokens = settingTokens(OVERRIDES_KEY).orElse(List.of());
    for (Token token : tokens) {
      boolean isStringOrList = token.isString() || token.isListPunctuation();
      if (!isStringOrList || token.decodedText().startsWith("file://")) {
        throw toml.lineError(token.start(), "must list the parameters as \"Name=value\"");
      }
    }
    return tokens.stream().filter(Token::isString).toList();
  }

  /** A new setting goes into the global table, which applies to all SAM commands. */
  public SamConfigEnv withSettingIfAbsent(String key, String value) throws InvalidInputException {
    if (setting(key).isPresent()) {
      return this;
    }
    Optional<List<Token>> blankValue = settingTokens(key);
    return blankValue.isPresent()
        ? withString(blankValue.get().getFirst(), value)
        : withToml(toml.withNewKey(settingPath("global", key), Toml.quote(value)));
  }

  public SamConfigEnv withRawSetting(String key, String rawValue) throws InvalidInputException {
    return withToml(toml.withValue(settingPath(key), rawValue));
  }

  /** Copies another environment's setting into the same table (global or deploy) here. */
  public SamConfigEnv withSettingFrom(String key, SamConfigEnv other) throws InvalidInputException {
    return withToml(
        toml.withValue(
            settingPath(other.commandTableOf(key), key), other.rawSetting(key).orElseThrow()));
  }

  /** Adds the {@code version} key if it is missing, because SAM requires it. */
  public SamConfigEnv withFileVersion() throws InvalidInputException {
    return toml.value(List.of("version")).isPresent()
        ? this
        : withToml(toml.withReplacedRange(0, 0, "version = 0.1" + toml.lineBreak()));
  }

  /** Sets a template parameter. The value must not contain spaces or double quotes. */
  public SamConfigEnv withParameter(String name, String value) throws InvalidInputException {
    if (value.equals(parameters().get(name))) {
      return this;
    }
    if (isTomlTable(OVERRIDES_KEY)) {
      return withToml(toml.withValue(parameterPath(name), Toml.quote(unquote(value))));
    }
    // Replace the last occurrence, which is the one that SAM uses.
    for (Token token : overrideStrings().reversed()) {
      String text = token.decodedText();
      for (MatchResult match : PARAMETER_PATTERN.matcher(text).results().toList().reversed()) {
        if (match.group(1).equals(name)) {
          return withString(
              token, text.substring(0, match.start(2)) + value + text.substring(match.end(2)));
        }
      }
    }
    return settingTokens(OVERRIDES_KEY).isPresent()
        ? withNewParameter(name, value)
        : withRawSetting(OVERRIDES_KEY, "[" + toml.lineBreak() + "]").withNewParameter(name, value);
  }

  private SamConfigEnv withNewParameter(String name, String value) throws InvalidInputException {
    List<Token> tokens = settingTokens(OVERRIDES_KEY).orElseThrow();
    Token lastToken = tokens.getLast();
    boolean isSingleString = tokens.size() == 1; // Otherwise, it is a list.
    if (isSingleString) {
      // Match the existing syntax, because SAM can't mix Name=value and ParameterKey= in one
      // string. Strip a final line break, or SAM would read it as part of the previous value.
      return withString(
          lastToken,
          lastToken.decodedText().stripTrailing()
              + (lastToken.decodedText().contains("ParameterKey=")
                  ? " ParameterKey=%s,ParameterValue=%s".formatted(name, value)
                  : " %s=%s".formatted(name, value)));
    }
    // Insert the entry before the closing bracket. Keep any comments and whitespace in between.
    Token previousToken = tokens.get(tokens.size() - 2);
    String line = "  " + Toml.quote(name + "=" + value) + "," + toml.lineBreak();
    String comma = List.of("[", ",").contains(previousToken.rawText()) ? "" : ",";
    String gap = fileText().substring(previousToken.end(), lastToken.start());
    return withToml(
        toml.withReplacedRange(
            /* start= */ previousToken.end(), /* end= */ lastToken.start(), comma + gap + line));
  }

  private SamConfigEnv withString(Token token, String text) throws InvalidInputException {
    return withToml(toml.withReplacedRange(token.start(), token.end(), Toml.quote(text)));
  }

  private SamConfigEnv withToml(Toml editedToml) {
    return new SamConfigEnv(file, editedToml, environmentName);
  }

  /** Replaces the file atomically, so that a full disk can't truncate it. */
  public void writeFile() throws IOException {
    Path target = file.toRealPath();
    Path tempFile =
        target.resolveSibling(target.getFileName() + ".new-" + ProcessHandle.current().pid());
    try {
      Files.copy(target, tempFile, StandardCopyOption.COPY_ATTRIBUTES);
      Files.writeString(tempFile, fileText());
      Files.move(tempFile, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(tempFile);
    }
  }
}
