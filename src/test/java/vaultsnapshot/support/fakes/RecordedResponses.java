package vaultsnapshot.support.fakes;

import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import mockwebserver3.MockResponse;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.Unchecked;

/** Responses of a real Vault 1.21.4, read from answers.md. */
public final class RecordedResponses {
  private static final String RECORDS = "src/test/resources/vault-1.21.4/answers.md";
  private static final String RECORDED_LEADER = "http://127.0.0.1:18600";

  private RecordedResponses() {}

  /** Returns the response under the heading {@code name}, with {@code leader} as the leader. */
  public static MockResponse answer(String name, URI leader) {
    String[] headAndBody =
        text()
            .split("## " + name + "\n", 2)[1]
            .split("\n```\n", 2)[0]
            .replace(RECORDED_LEADER, leader.toString())
            .replace("<token>", FakeVault.TOKEN)
            .split("(?=HTTP/1.1)", 2)[1]
            .split("\n\n", 2);
    List<String> head = headAndBody[0].lines().toList();
    MockResponse.Builder response = new MockResponse.Builder().status(head.getFirst());
    head.stream()
        .skip(1)
        .filter(line -> !line.startsWith("Content-Length") && !line.startsWith("Transfer-"))
        .forEach(response::addHeader);
    return response.body(headAndBody.length > 1 ? headAndBody[1].strip() : "").build();
  }

  public static MockResponse answer(String name) {
    return answer(name, URI.create(RECORDED_LEADER));
  }

  private static String text() {
    return Unchecked.get(() -> Files.readString(Repository.file(RECORDS)));
  }
}
