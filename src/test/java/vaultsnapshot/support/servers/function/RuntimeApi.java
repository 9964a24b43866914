package vaultsnapshot.support.servers.function;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Lambda's Runtime API for one function process.
 *
 * <p>See 'Using the Lambda runtime API' in the AWS Lambda developer guide.
 */
final class RuntimeApi implements AutoCloseable {
  static final String ROOT = "/2018-06-01/runtime/";

  private final String functionArn;
  private final HttpServer server;

  // Platform threads, because tests can block all carriers of virtual threads.
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("runtime-api").factory());

  private final BlockingQueue<Invocation> queue = new LinkedBlockingQueue<>();
  private volatile Optional<Invocation> current = Optional.empty();
  private volatile Optional<String> initError = Optional.empty();

  private RuntimeApi(String functionArn, HttpServer server) {
    this.functionArn = functionArn;
    this.server = server;
  }

  static RuntimeApi start(String functionArn) {
    try {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
      RuntimeApi api = new RuntimeApi(functionArn, server);
      server.createContext(ROOT, api::handle);
      server.setExecutor(api.threads);
      server.start();
      return api;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns the value of {@code AWS_LAMBDA_RUNTIME_API}. */
  String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  void submit(Invocation invocation) {
    queue.add(invocation);
    initError.ifPresent(invocation::failWith);
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath().substring(ROOT.length());
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      if (path.equals("invocation/next")) {
        sendNext(exchange);
        return;
      }
      if (path.equals("init/error")) {
        initError = Optional.of(body);
        queue.forEach(invocation -> invocation.failWith(body));
      } else if (path.endsWith("/error")) {
        current.orElseThrow().failWith(body);
      } else {
        current.orElseThrow().succeed(body);
      }
      exchange.sendResponseHeaders(202, -1);
    }
  }

  private void sendNext(HttpExchange exchange) throws IOException {
    try {
      Invocation next = queue.take();
      current = Optional.of(next);
      byte[] event = next.event().getBytes(StandardCharsets.UTF_8);
      var headers = exchange.getResponseHeaders();
      // Without a content type, the runtime client crashes.
      headers.set("Content-Type", "application/json");
      headers.set("Lambda-Runtime-Aws-Request-Id", next.requestId());
      headers.set("Lambda-Runtime-Deadline-Ms", Long.toString(next.deadline().toEpochMilli()));
      headers.set("Lambda-Runtime-Invoked-Function-Arn", functionArn);
      headers.set("Lambda-Runtime-Trace-Id", "Root=1-00000000-000000000000000000000000;Sampled=0");
      exchange.sendResponseHeaders(200, event.length == 0 ? -1 : event.length);
      exchange.getResponseBody().write(event);
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
    }
  }
}
