package vaultsnapshot.support.servers.function;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestStreamHandler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import vaultsnapshot.core.text.Json;

/**
 * Passes the events of {@link RuntimeApi} to a handler, without native code, because AWS's runtime
 * client requires Linux.
 */
final class PlainRuntimeClient {
  private static final URI INVOCATIONS =
      URI.create(
          "http://" + System.getenv("AWS_LAMBDA_RUNTIME_API") + RuntimeApi.ROOT + "invocation/");

  private PlainRuntimeClient() {}

  /**
   * Handles events until the process is killed.
   *
   * @param arguments the class name of the handler
   */
  public static void main(String[] arguments)
      throws IOException, InterruptedException, ReflectiveOperationException {
    RequestStreamHandler handler =
        Class.forName(arguments[0])
            .asSubclass(RequestStreamHandler.class)
            .getConstructor()
            .newInstance();
    HttpRequest next = HttpRequest.newBuilder(INVOCATIONS.resolve("next")).build();
    try (HttpClient http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build()) {
      while (true) {
        HttpResponse<byte[]> event = http.send(next, BodyHandlers.ofByteArray());
        http.send(handle(handler, event), BodyHandlers.discarding());
      }
    }
  }

  /** Returns the request that reports the result. */
  private static HttpRequest handle(RequestStreamHandler handler, HttpResponse<byte[]> event) {
    String id = event.headers().firstValue("Lambda-Runtime-Aws-Request-Id").orElseThrow();
    long deadline = event.headers().firstValueAsLong("Lambda-Runtime-Deadline-Ms").orElseThrow();
    ByteArrayOutputStream result = new ByteArrayOutputStream();
    try {
      handler.handleRequest(new ByteArrayInputStream(event.body()), result, context(id, deadline));
      return post(id + "/response", result.toString(StandardCharsets.UTF_8));
    } catch (IOException | RuntimeException failure) {
      return post(
          id + "/error",
          Json.of(
                  "errorType",
                  failure.getClass().getName(),
                  "errorMessage",
                  String.valueOf(failure.getMessage()))
              .toString());
    }
  }

  private static HttpRequest post(String path, String body) {
    return HttpRequest.newBuilder(INVOCATIONS.resolve(path))
        .POST(BodyPublishers.ofString(body))
        .build();
  }

  /** Implements only the methods that the functions call. */
  private static Context context(String requestId, long deadlineMillis) {
    InvocationHandler methods =
        (_, method, _) ->
            switch (method.getName()) {
              case "getAwsRequestId" -> requestId;
              case "getRemainingTimeInMillis" ->
                  Math.clamp(deadlineMillis - System.currentTimeMillis(), 0, Integer.MAX_VALUE);
              case "getMemoryLimitInMB" ->
                  Integer.valueOf(System.getenv("AWS_LAMBDA_FUNCTION_MEMORY_SIZE"));
              default -> throw new UnsupportedOperationException(method.getName());
            };
    return (Context)
        Proxy.newProxyInstance(
            Context.class.getClassLoader(), new Class<?>[] {Context.class}, methods);
  }
}
