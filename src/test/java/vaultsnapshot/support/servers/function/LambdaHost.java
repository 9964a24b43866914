package vaultsnapshot.support.servers.function;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Repository;

/**
 * Runs the functions that are deployed to LocalStack, as processes instead of containers.
 *
 * <p>LocalStack sends its requests through {@code src/test/python/lambda_host.py}.
 */
public final class LambdaHost implements AutoCloseable {
  private static final String ROOT = "/environments/";

  private final HttpServer server;
  private final Map<String, HostedFunction> environments = new ConcurrentHashMap<>();
  private final Map<String, CompletableFuture<UnaryOperator<FunctionOptions>>> connections =
      new ConcurrentHashMap<>();
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("lambda-host").factory());

  private LambdaHost(HttpServer server) {
    this.server = server;
  }

  /** Starts the host without any function. */
  public static LambdaHost start() {
    try {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
      LambdaHost host = new LambdaHost(server);
      server.setExecutor(host.threads);
      server.createContext(ROOT, host::handle);
      server.start();
      return host;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Sets how a function reaches the local AWS. Its invocations wait until you call this.
   *
   * @param connection adds options to those that the function was deployed with
   */
  public void connect(String function, UnaryOperator<FunctionOptions> connection) {
    connectionOf(function).complete(connection);
  }

  /** Returns the environment variables that make LocalStack use this host. */
  public Map<String, String> localstackEnvironment() {
    return Map.of(
        "PYTHONPATH",
        Repository.file("src/test/python").toString(),
        "LAMBDA_RUNTIME_EXECUTOR",
        "lambda-host",
        "LAMBDA_HOST",
        "http://127.0.0.1:" + server.getAddress().getPort(),
        // The pause before a failed event is retried, in seconds. AWS waits for a minute.
        "LAMBDA_RETRY_BASE_DELAY",
        "1");
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
    environments.values().forEach(HostedFunction::close);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String[] path = exchange.getRequestURI().getPath().substring(ROOT.length()).split("/", 2);
      JsonObject request =
          Json.parseObject(
                  new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
              .orElseThrow();
      String answer = "";
      if (exchange.getRequestMethod().equals("DELETE")) {
        Optional.ofNullable(environments.remove(path[0])).ifPresent(HostedFunction::close);
      } else if (path.length == 1) {
        String function = request.get("name").getAsString();
        environments.put(
            path[0],
            new HostedFunction(request, options -> connectionOf(function).join().apply(options)));
      } else {
        answer = environments.get(path[0]).invoke(request).toString();
      }
      byte[] body = answer.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(200, body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private CompletableFuture<UnaryOperator<FunctionOptions>> connectionOf(String function) {
    return connections.computeIfAbsent(function, _ -> new CompletableFuture<>());
  }
}
