package vaultsnapshot.support.fakes;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.util.Map;
import java.util.function.Predicate;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Answers as AWS KMS does, with the recorded keys of a former test cluster. */
public final class FakeKms implements AutoCloseable {
  private final MockWebServer server = new MockWebServer();
  private volatile Predicate<String> refused = _ -> false;
  private volatile String error = "";

  /**
   * Starts the server.
   *
   * @param recorded a file beside the recorded snapshots, with each wrapped key and its plaintext
   */
  public FakeKms(String recorded) throws IOException {
    JsonObject answers = OpenableSnapshots.json(recorded).getAsJsonObject("awskms");
    server.setDispatcher(
        new Dispatcher() {
          @Override
          public MockResponse dispatch(RecordedRequest request) {
            JsonObject body = JsonParser.parseString(request.getBody().utf8()).getAsJsonObject();
            if (refused.test(body.get("CiphertextBlob").getAsString())) {
              return new MockResponse.Builder()
                  .code(400)
                  .body(Json.of("__type", error).toString())
                  .build();
            }
            JsonObject answer = new JsonObject();
            answer.add("Plaintext", answers.get(body.get("CiphertextBlob").getAsString()));
            return new MockResponse.Builder().body(answer.toString()).build();
          }
        });
    server.start();
  }

  /** Answers with this type of error for some ciphertexts, which are in base64. */
  public void refuse(Predicate<String> ciphertexts, String type) {
    error = type;
    refused = ciphertexts;
  }

  /** Returns the variables that make the command use this server. */
  public Map<String, String> environment() {
    return Map.of("AWS_ENDPOINT_URL_KMS", server.url("/").toString());
  }

  @Override
  public void close() {
    server.close();
  }
}
