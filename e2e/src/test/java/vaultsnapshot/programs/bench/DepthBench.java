package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import vaultsnapshot.core.catalog.ObjectMetadata;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.deploy.CloudWatchAnswer;
import vaultsnapshot.deploy.StandInStack;
import vaultsnapshot.programs.bench.DepthJobs.Job;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.support.backup.StoredSnapshots;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.aws.LocalAws;

/**
 * Measures each command's depth: the number of round trips that wait for one another. Start it with
 * {@code bench/depth}.
 */
public final class DepthBench {
  private static final int SNAPSHOTS = 85;
  private static final String PASSED_CHECK =
      "{\"passed\": true, \"checks\": [{\"check\": \"login\", \"result\": \"passed\"}]}";

  /** The proxies refuse a pause's speed test, as some gateways do, and would log each refusal. */
  private static final Logger PROXY_LOG = Logger.getLogger(MockWebServer.class.getName());

  private final BenchCluster cluster;
  private final Duration delay;
  private final LockstepRelay relay;

  /** The variables that lead a command through the relay, to the cluster and its bucket. */
  private final Map<String, String> bucketVariables = new HashMap<>();

  /** The variables that lead a command through the relay, to a stack in LocalStack. */
  private final Map<String, String> stackVariables = new HashMap<>();

  private record Sample(Cost cost, List<List<RecordedRequest>> batches) {
    long requestCount() {
      return batches.stream().mapToLong(List::size).sum();
    }

    long connectionCount() {
      return batches.stream()
          .flatMap(List::stream)
          .filter(request -> request.getExchangeIndex() == 0)
          .count();
    }
  }

  private DepthBench(BenchCluster cluster, Duration delay) {
    this.cluster = cluster;
    this.delay = delay;
    this.relay = new LockstepRelay(delay);
  }

  /**
   * Prints the table.
   *
   * @param arguments a regular expression for the jobs' names, and the delay in milliseconds. With
   *     a delay of 0, the table has times instead of depths
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    PROXY_LOG.setLevel(Level.OFF);
    try (BenchCluster cluster = BenchCluster.start();
        FakeBucket bucket = new FakeBucket()) {
      new DepthBench(cluster, Duration.ofMillis(Long.parseLong(arguments[1])))
          .run(bucket, Pattern.compile(arguments[0]));
    } catch (IOException | RuntimeException failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    // LocalStack and the proxies end with the JVM.
    System.exit(0);
  }

  private void run(FakeBucket bucket, Pattern names) throws IOException, InterruptedException {
    DepthJobs jobs = new DepthJobs(cluster.api());
    jobs.fillCluster();
    String snapshot = fillBucket(bucket);
    connectClusterAndBucket(bucket);
    Files.write(cluster.folder().resolve("keys"), cluster.unsealKeys());
    List<String> rows = new ArrayList<>();
    for (Job job : jobs.all(snapshot)) {
      if (names.matcher(job.name()).find()) {
        rows.addAll(measure(job));
      }
    }
    System.out.println(
        delay.isZero()
            ? "| | wall time of each run | CPU time |\n|---|---:|---:|"
            : "| | depth | requests | connections |\n|---|---:|---:|---:|");
    rows.forEach(System.out::println);
  }

  /** Stores one snapshot under the names of hourly backups, and returns the newest key. */
  private String fillBucket(FakeBucket bucket) throws IOException, InterruptedException {
    byte[] archive = Files.readAllBytes(cluster.snapshot("filled.snap"));
    String clusterId = cluster.api().get("sys/health").body().get("cluster_id").getAsString();
    StoredSnapshots snapshots = new StoredSnapshots(bucket, archive, clusterId);
    Instant newest = Instant.now();
    for (int age = 0; age < SNAPSHOTS; age++) {
      SnapshotName name = nameAt(newest.minus(Duration.ofHours(age)));
      snapshots.add(
          name,
          Map.of(
              ObjectMetadata.TAKEN_AT, name.timestamp().toString(),
              ObjectMetadata.APPLIED_INDEX, "1",
              ObjectMetadata.RETENTION_DAYS, "2,14,60,400"));
      bucket.storedAt(name.key(), name.timestamp().plusSeconds(5));
    }
    return nameAt(newest).key();
  }

  private static SnapshotName nameAt(Instant time) {
    return new SnapshotName(FakeBucket.SETTINGS.cluster(), time, Optional.empty());
  }

  private void connectClusterAndBucket(FakeBucket bucket) {
    LocalCa ca = cluster.server().ca();
    bucketVariables.putAll(bucket.environment(cluster.folder().path()));
    bucketVariables.put("SNAPSHOT_BUCKET", FakeBucket.SETTINGS.bucket());
    bucketVariables.put("CLUSTER_NAME", FakeBucket.SETTINGS.cluster());
    if (!delay.isZero()) {
      bucketVariables.put("VAULT_ADDR", relayTo(cluster.server().leader().address(), ca));
      bucketVariables.put("AWS_ENDPOINT_URL_S3", relayTo(bucket.address(), SharedCertificates.CA));
    }
  }

  private void deployStack() {
    LocalAws aws = LocalAws.shared();
    StandInStack.healthyWithAllAlarms();
    String address = relayTo(aws.endpoint(), aws.ca());
    stackVariables.putAll(aws.environment());
    stackVariables.put("AWS_ENDPOINT_URL", address);
    stackVariables.put("AWS_ENDPOINT_URL_S3", address);
    stackVariables.put("AWS_CA_BUNDLE", aws.caFile().toString());
  }

  private String relayTo(URI server, LocalCa ca) {
    FaultProxy proxy =
        new FaultProxy(server, ca.sslContext(), ca.sslContext(ca.serverCertificate()));
    proxy.fault(Integer.MAX_VALUE, _ -> true, relay.before(request -> answer(proxy, request)));
    return "https://127.0.0.1:" + proxy.address().getPort();
  }

  /** The stack has no function, and LocalStack has no mute rules. */
  private static MockResponse answer(FaultProxy proxy, RecordedRequest request)
      throws IOException, InterruptedException {
    if (request.getTarget().endsWith("/invocations")) {
      return FakeVault.json(200, PASSED_CHECK);
    }
    return request.getTarget().endsWith("ListAlarmMuteRules")
        ? CloudWatchAnswer.of(Map.of())
        : proxy.forward(request);
  }

  /** Returns a row for each build. The builds take turns, so that a disturbance hits all. */
  private List<String> measure(Job job) throws IOException, InterruptedException {
    Map<CliBuild, List<Sample>> samples = new HashMap<>();
    for (int round = 0; round < Candidate.ROUNDS; round++) {
      for (CliBuild build : CliBuild.all()) {
        Sample sample = runOnce(job, build);
        samples.computeIfAbsent(build, _ -> new ArrayList<>()).add(sample);
        System.out.println(row(job.name() + build.suffix(), List.of(sample)));
      }
    }
    return CliBuild.all().stream()
        .map(build -> row(job.name() + build.suffix(), samples.getOrDefault(build, List.of())))
        .toList();
  }

  private Sample runOnce(Job job, CliBuild build) throws IOException, InterruptedException {
    boolean needsStack = job.arguments().matches("status|check");
    if (needsStack && stackVariables.isEmpty()) {
      deployStack();
    }
    job.prepare().run();
    Cost cost =
        cluster.shell(
            "%s %s < keys > output 2>&1 || { tail -20 output >&2; false; }"
                .formatted(CommandJvm.command(build.jar()), job.arguments()),
            needsStack ? stackVariables : bucketVariables);
    List<List<RecordedRequest>> batches = relay.takeBatches();
    if (Boolean.getBoolean("trace")) {
      batches.forEach(batch -> System.out.println(describe(batch)));
    }
    return new Sample(cost, job.name().equals(DepthJobs.PAUSE) ? downtimeOf(batches) : batches);
  }

  /** Clients are blocked from the first write of a global quota of the pause until the last. */
  private static List<List<RecordedRequest>> downtimeOf(List<List<RecordedRequest>> batches) {
    List<Integer> writes =
        IntStream.range(0, batches.size())
            .filter(i -> batches.get(i).stream().anyMatch(DepthBench::writesBlockingQuota))
            .boxed()
            .toList();
    return writes.isEmpty() ? List.of() : batches.subList(writes.getFirst(), writes.getLast() + 1);
  }

  private static boolean writesBlockingQuota(RecordedRequest request) {
    return !request.getMethod().equals("GET")
        && request.getTarget().matches(".*" + Quotas.PAUSE_QUOTA_PREFIX + "(-gate-.*)?");
  }

  private static String describe(List<RecordedRequest> batch) {
    RecordedRequest first = batch.getFirst();
    return "  %d at once, such as %s %s"
        .formatted(batch.size(), first.getMethod(), first.getTarget());
  }

  private String row(String name, List<Sample> samples) {
    if (delay.isZero()) {
      String wallTimes =
          samples.stream()
              .map(sample -> String.format(Locale.ROOT, "%.1f s", sample.cost().wallSeconds()))
              .collect(Collectors.joining(", "));
      double cpuSeconds = Candidate.median(samples, sample -> sample.cost().cpuSeconds());
      return String.format(Locale.ROOT, "| %s | %s | %.1f s |", name, wallTimes, cpuSeconds);
    }
    return "| %s | %d | %d | %d |"
        .formatted(
            name,
            median(samples, sample -> sample.batches().size()),
            median(samples, Sample::requestCount),
            median(samples, Sample::connectionCount));
  }

  private static long median(List<Sample> samples, ToDoubleFunction<Sample> count) {
    return Math.round(Candidate.median(samples, count));
  }
}
