package vaultsnapshot.lambda.sweep;

import java.io.IOException;
import java.util.Set;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import vaultsnapshot.core.aws.FunctionRetries;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.fakes.LoopbackServer;

/** What a proxy or AWS itself can send instead of the right response. */
enum BadResponse {
  /** The request had no effect. */
  EMPTY_200,
  /** The request had its effect. */
  EMPTY_200_AFTER_WRITE,
  /** A page that an XML parser accepts. */
  XHTML_200,
  HTML_200,
  CUT_BODY,
  LOST_RESPONSE,
  /** A gateway's own response, without an S3 error code. */
  FOREIGN_404,
  FOREIGN_405,
  DENIED,
  REPEATED_500;

  MockResponse answer(FaultProxy proxy, RecordedRequest request)
      throws IOException, InterruptedException {
    MockResponse response =
        switch (this) {
          case EMPTY_200 -> LoopbackServer.text(200, "");
          case EMPTY_200_AFTER_WRITE -> {
            proxy.forward(request);
            yield LoopbackServer.text(200, "");
          }
          case XHTML_200 -> LoopbackServer.text(200, "<html><body>Please sign in</body></html>");
          case HTML_200 -> LoopbackServer.text(200, "<html><body>Please<br>sign in</body>");
          case CUT_BODY -> cut(proxy.forward(request));
          case LOST_RESPONSE -> {
            proxy.forward(request);
            yield LoopbackServer.lostAnswer();
          }
          case FOREIGN_404 -> LoopbackServer.text(404, "404 page not found");
          case FOREIGN_405 -> LoopbackServer.text(405, "<html><body>Not Allowed</body></html>");
          case DENIED -> FakeBucket.error(403, "AccessDenied");
          case REPEATED_500 -> FakeBucket.error(500, "InternalError");
        };
    return request.getMethod().equals("HEAD") && response.getBody() != null
        ? new MockResponse.Builder().code(response.getCode()).headers(response.getHeaders()).build()
        : response;
  }

  private static MockResponse cut(MockResponse whole) {
    return whole.getBody() == null
        ? LoopbackServer.lostAnswer()
        : LoopbackServer.cut(
            whole, whole.getBody().getContentLength() / 2, new SocketEffect.CloseSocket());
  }

  /** Returns how many attempts of one request get this response. */
  int attempts() {
    return this == REPEATED_500 ? FunctionRetries.MAX_ATTEMPTS : 1;
  }

  /** Returns whether a retry gets past this response. */
  boolean isTransient() {
    return !Set.of(FOREIGN_404, FOREIGN_405, DENIED, REPEATED_500).contains(this);
  }
}
