package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.Deadlines;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.recovery.history.BucketOverview;
import vaultsnapshot.recovery.history.HistoryLocation;
import vaultsnapshot.stack.AwsClients;

/** A command's connection to one cluster's snapshots in S3. Closing it closes the S3 client. */
public record BucketConnection(StorageSettings settings, S3Client s3) implements AutoCloseable {
  private static final String SCHEME = "s3://";

  /** In s3://bucket/a/b/prod/x.snap, the key has the prefix a/b/ and the name prod/x.snap. */
  private static final Pattern S3_URI =
      Pattern.compile(
          SCHEME + "(?<bucket>[^/]+)/(?<key>(?<prefix>(.+?/)??)(?<name>([^/]+/)?[^/]+))");

  /**
   * Connects to the bucket and cluster that the environment variables or the CloudFormation stack
   * specify. If they name no cluster, uses the only cluster in the bucket.
   */
  public static BucketConnection open(CommandContext context)
      throws IOException, InterruptedException {
    return openFor(context, SnapshotSelector.NEWEST);
  }

  /** Connects to the bucket and cluster of a snapshot argument, which must not be a local file. */
  public static BucketConnection openFor(CommandContext context, String argument)
      throws IOException, InterruptedException {
    if (isS3Uri(argument)) {
      return openS3Uri(context, argument);
    }
    SnapshotArgumentErrors.requireValidIfDate(argument);
    SnapshotArgumentErrors.requireNotVaultPath(context, argument);

    // This makes the stack's bucket and cluster part of the variables that open() reads.
    context.stackSelection().loadStack(context);
    try {
      BucketConnection connection = openWithOverrides(context, /* overrides= */ Map.of());
      if (!connection.settings.cluster().isEmpty()) {
        return connection;
      }
      // A connection's cluster is fixed, so use this one only to find the cluster's name.
      try (connection) {
        return openWithOverrides(
            context, Map.of("CLUSTER_NAME", connection.findCluster(context, argument)));
      }
    } catch (InvalidInputException configError) {
      throw SnapshotArgumentErrors.explainConfigError(context, configError, argument);
    }
  }

  private static BucketConnection openS3Uri(CommandContext context, String argument)
      throws InvalidInputException {
    Matcher uri = S3_URI.matcher(argument);
    if (!uri.matches()) {
      throw SnapshotArgumentErrors.unknownSnapshotError(argument);
    }
    Optional<String> cluster = clusterOf(uri.group("name"));
    return openWithOverrides(
        context,
        Map.of(
            "SNAPSHOT_BUCKET", uri.group("bucket"),
            "SNAPSHOT_PREFIX", cluster.isPresent() ? uri.group("prefix") : "",
            "CLUSTER_NAME", cluster.orElse("")));
  }

  /** Connects to a history in S3. The connection's keys are relative to the history's folder. */
  static BucketConnection openHistory(CommandContext context, HistoryLocation folderLocation)
      throws InvalidInputException {
    return openWithOverrides(
        context,
        Map.of(
            "SNAPSHOT_BUCKET", folderLocation.s3Bucket(),
            "SNAPSHOT_PREFIX", folderLocation.s3Prefix(),
            "CLUSTER_NAME", ""));
  }

  /** Returns the S3 key if the argument is the S3 URI of a snapshot that another tool stored. */
  public static Optional<String> otherToolS3Key(String argument) {
    Matcher uri = S3_URI.matcher(argument);
    return uri.matches() && clusterOf(uri.group("name")).isEmpty()
        ? Optional.of(uri.group("key"))
        : Optional.empty();
  }

  private static Optional<String> clusterOf(String name) {
    return SnapshotName.clusterOf(name.endsWith(".snap") ? name : name + ".snap");
  }

  private String findCluster(CommandContext context, String argument)
      throws IOException, InterruptedException {
    Optional<String> clusterInName = clusterOf(argument);
    if (clusterInName.isPresent()) {
      return clusterInName.get();
    }
    String searchOutcome;
    try {
      BucketOverview overview = BucketOverview.read(newCatalog().bucket());
      if (overview.onlyCluster().isPresent()) {
        return overview.onlyCluster().get();
      }
      searchOutcome = describeOverview(context, overview, /* listsClusters= */ true);
      if (overview.clusterNames().isEmpty()) {
        searchOutcome +=
            "\nIf the cluster's snapshots were deleted, set CLUSTER_NAME and run 'list' to see which ones can be undeleted.";
      }
    } catch (BucketException failure) {
      // Credentials that are limited to one S3 prefix get a 403 when they list the bucket.
      if (failure.status() != 403) {
        throw failure;
      }
      searchOutcome = "Searching the bucket for clusters failed: " + failure.getMessage();
    }
    throw new InvalidInputException(
        "Configuration error",
        "CLUSTER_NAME isn't set. Set it to the cluster's prefix in the bucket. " + searchOutcome);
  }

  private static BucketConnection openWithOverrides(
      CommandContext context, Map<String, String> overrides) throws InvalidInputException {
    Map<String, String> variables =
        context.stackSelection().withStackVariables(context.variables());
    variables.putAll(overrides);
    Environment environment = new Environment(variables, new InputProblems());
    StorageSettings settings = StorageSettings.readWithOptionalCluster(environment);
    if (settings.bucket().isEmpty()) {
      // The missing bucket is already reported. Each add() appends one sentence, given in halves.
      List<String> guessErrors = context.stackSelection().guessErrors();
      InputProblems problems = environment.problems();
      if (guessErrors.isEmpty()) {
        problems.add(
            "Or add --cluster NAME,",
            "which looks up the bucket in the cluster's CloudFormation stack.");
      } else {
        problems.add(
            "The bucket couldn't be taken from a stack either:", String.join(". ", guessErrors));
      }
      problems.add(
          "For the backups of another tool,",
          "add --history s3://BUCKET/PREFIX/ or --history DIRECTORY.");
    }
    environment.problems().throwIfAny("Configuration error");
    return new BucketConnection(settings, createS3Client(context, settings));
  }

  /** Creates an S3 client with the AWS credentials for the bucket. The caller closes it. */
  public static S3Client createS3Client(CommandContext context, StorageSettings settings)
      throws InvalidInputException {
    Optional<AwsClients> aws = context.stackSelection().accountOf(settings.bucket());
    return (aws.isPresent() ? aws.get() : AwsClients.withoutSamConfig(context.aws()))
        .newS3Client(settings);
  }

  static boolean isS3Uri(String argument) {
    return argument.startsWith(SCHEME);
  }

  /** Each call starts a new deadline, because an earlier one may have passed during a prompt. */
  public SnapshotCatalog newCatalog() {
    return new SnapshotCatalog(new Bucket(s3, settings, Deadlines.forRequest()));
  }

  public String noSnapshotMessage(CommandContext context) throws InterruptedException {
    return "No snapshot found in %s. Check SNAPSHOT_BUCKET, CLUSTER_NAME and any date that you specified. %s"
        .formatted(
            settings.s3Url(settings.clusterPrefix()),
            describeBucket(context, /* listsClusters= */ true));
  }

  /**
   * Lists the folders with other tools' snapshots, and optionally the cluster names. Returns an
   * empty string if there is nothing to report, or the bucket can't be listed.
   */
  public String describeBucket(CommandContext context, boolean listsClusters)
      throws InterruptedException {
    try {
      return describeOverview(context, BucketOverview.read(newCatalog().bucket()), listsClusters);
    } catch (BucketException listingFailure) {
      return ExternalHistoryHints.describeUnderClusterPrefix(context, this).orElse("");
    }
  }

  private String describeOverview(
      CommandContext context, BucketOverview overview, boolean listsClusters)
      throws InterruptedException {
    List<String> lines = new ArrayList<>();
    if (listsClusters) {
      lines.add(
          "Clusters in %s: %s"
              .formatted(
                  overview.listedAllPrefixes() ? "the bucket" : "the bucket (partial list)",
                  overview.clusterNames().isEmpty()
                      ? "none"
                      : String.join(", ", overview.clusterNames())));
    }
    ExternalHistoryHints.describeUnderClusterPrefix(context, this).ifPresent(lines::add);
    ExternalHistoryHints.describeOutsideClusterPrefix(context, this, overview)
        .ifPresent(lines::add);
    return String.join("\n", lines);
  }

  /** Parses an S3 URI or S3 key. The key may omit the cluster's prefix and {@code .snap}. */
  public SnapshotName parseName(String argument) throws InvalidInputException {
    // Of a URI, keep only the last two segments: CLUSTER/FILE.
    String name = isS3Uri(argument) ? argument.replaceFirst(".*/(?=[^/]+/[^/]+$)", "") : argument;
    return newCatalog()
        .parseName(name)
        .orElseThrow(() -> SnapshotArgumentErrors.unknownSnapshotError(argument));
  }

  @Override
  public void close() {
    s3.close();
  }
}
