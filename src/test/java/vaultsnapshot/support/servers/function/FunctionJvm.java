package vaultsnapshot.support.servers.function;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Builds the command that starts a function as Lambda does. */
final class FunctionJvm {
  static final String FUNCTION_NAME = "vault-snapshot";
  static final String FUNCTION_ARN =
      "arn:aws:lambda:" + LocalAws.REGION + ":000000000000:function:" + FUNCTION_NAME;

  /** The main class of aws-lambda-java-runtime-interface-client. */
  private static final String MAIN = "com.amazonaws.services.lambda.runtime.api.client.AWSLambda";

  /** The property that tells the runtime client where its native library is. */
  private static final String NATIVE_LIBRARY =
      "com.amazonaws.services.lambda.runtime.api.client.runtimeapi.NativeClient.JNI";

  /** The flags of Lambda's java25 runtime. */
  private static final String DEFAULT_FLAGS = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

  /** The share of the function's memory that Lambda gives to the heap. */
  private static final int HEAP_PERCENT = 85;

  private FunctionJvm() {}

  static ProcessBuilder builder(
      FunctionOptions options, RuntimeClient client, WorkFolder folder, String runtimeApi) {
    Path taskRoot = options.taskRoot().toAbsolutePath();
    if (!Files.isDirectory(taskRoot)) {
      throw new TestServerException(
          taskRoot + " doesn't exist. Build it with this command: ./mvnw -Pintegration package");
    }
    ProcessBuilder builder =
        new ProcessBuilder(command(options, client, folder)).directory(taskRoot.toFile());
    builder.environment().clear();
    builder.environment().putAll(lambdaEnvironment(options, runtimeApi));
    builder.environment().putAll(options.environment());
    return builder;
  }

  private static List<String> command(
      FunctionOptions options, RuntimeClient client, WorkFolder folder) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(System.getProperty("lambda.jvm.flags", DEFAULT_FLAGS).strip().split("\\s+")));
    command.add("-Xmx" + options.memoryMegabytes() * 1024 * HEAP_PERCENT / 100 + "k");
    // The initial heap size depends on the machine's memory, which is smaller in Lambda.
    command.add("-XX:MaxRAM=" + options.memoryMegabytes() + "m");
    command.add("-Djava.io.tmpdir=" + folder.folder("tmp"));
    options
        .trustStore()
        .ifPresent(store -> {
          command.add("-Djavax.net.ssl.trustStore=" + store);
          command.add("-Djavax.net.ssl.trustStorePassword=" + LocalCa.TRUST_STORE_PASSWORD);
        });
    command.addAll(client == RuntimeClient.AWS ? awsClient(folder) : plainClient(options));
    command.add(options.handler());
    return command;
  }

  private static List<String> awsClient(WorkFolder folder) {
    // By default, all functions would write this library to the same file in /tmp.
    return List.of(
        "-D" + NATIVE_LIBRARY + "=" + extractNativeLibrary(folder),
        "-cp",
        runtimeClient() + "/*",
        MAIN);
  }

  private static List<String> plainClient(FunctionOptions options) {
    Path function = options.taskRoot().toAbsolutePath();
    Path tests = Repository.file("target/test-classes");
    return List.of(
        "-cp",
        "%s:%s/lib/*:%s".formatted(function, function, tests),
        PlainRuntimeClient.class.getName());
  }

  private static Map<String, String> lambdaEnvironment(FunctionOptions options, String runtimeApi) {
    return Map.ofEntries(
        Map.entry("PATH", "/usr/local/bin:/usr/bin:/bin"),
        // Lambda uses en_US.UTF-8, which some systems don't have.
        Map.entry("LANG", "C.UTF-8"),
        Map.entry("TZ", ":UTC"),
        Map.entry("_HANDLER", options.handler()),
        Map.entry("LAMBDA_TASK_ROOT", options.taskRoot().toAbsolutePath().toString()),
        Map.entry("LAMBDA_RUNTIME_DIR", runtimeClient().toString()),
        Map.entry("AWS_LAMBDA_RUNTIME_API", runtimeApi),
        Map.entry("AWS_EXECUTION_ENV", "AWS_Lambda_java25"),
        Map.entry("AWS_LAMBDA_FUNCTION_NAME", FUNCTION_NAME),
        Map.entry("AWS_LAMBDA_FUNCTION_VERSION", "$LATEST"),
        Map.entry("AWS_LAMBDA_FUNCTION_MEMORY_SIZE", Integer.toString(options.memoryMegabytes())),
        Map.entry("AWS_LAMBDA_LOG_GROUP_NAME", "/aws/lambda/" + FUNCTION_NAME),
        Map.entry("AWS_LAMBDA_LOG_STREAM_NAME", "local"),
        Map.entry("AWS_LAMBDA_INITIALIZATION_TYPE", "on-demand"),
        Map.entry("AWS_REGION", LocalAws.REGION),
        Map.entry("AWS_DEFAULT_REGION", LocalAws.REGION));
  }

  private static Path runtimeClient() {
    Path folder = Repository.file("target/runtime-client");
    if (!Files.isDirectory(folder)) {
      throw new TestServerException(
          folder + " doesn't exist. Build it with this command: ./mvnw -Pintegration package");
    }
    return folder;
  }

  private static Path extractNativeLibrary(WorkFolder folder) {
    String architecture = System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64";
    String name = "jni/libaws-lambda-jni.linux-" + architecture + ".so";
    try (JarFile jar = new JarFile(runtimeClientJar().toFile());
        InputStream library = jar.getInputStream(jar.getJarEntry(name))) {
      Path target = folder.resolve("aws-lambda-jni.so");
      Files.copy(library, target);
      return target;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static Path runtimeClientJar() throws IOException {
    try (Stream<Path> jars = Files.list(runtimeClient())) {
      return jars.filter(jar -> jar.getFileName().toString().contains("runtime-interface-client"))
          .findFirst()
          .orElseThrow();
    }
  }
}
