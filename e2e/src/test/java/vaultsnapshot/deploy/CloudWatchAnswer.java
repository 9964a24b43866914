package vaultsnapshot.deploy;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import mockwebserver3.MockResponse;
import okio.Buffer;

/** CloudWatch's answers in CBOR (RFC 8949), for what LocalStack doesn't have. */
public final class CloudWatchAnswer {
  private static final int NUMBER = 0;
  private static final int TEXT = 3;
  private static final int LIST = 4;
  private static final int MAP = 5;
  private static final int TIME_TAG = 0xc1;
  private static final int FOUR_BYTES_FOLLOW = 26;

  private CloudWatchAnswer() {}

  /** Returns an answer with maps, lists, times and texts. */
  public static MockResponse of(Map<String, ?> content) {
    Buffer body = new Buffer();
    write(body, content);
    return new MockResponse.Builder()
        .setHeader("smithy-protocol", "rpc-v2-cbor")
        .body(body)
        .build();
  }

  static MockResponse error(int status, String type) {
    return of(Map.of("__type", "com.amazonaws.cloudwatch#" + type))
        .newBuilder()
        .code(status)
        .build();
  }

  private static void write(Buffer out, Object value) {
    switch (value) {
      case Map<?, ?> map -> {
        start(out, MAP, map.size());
        map.forEach((key, member) -> {
          write(out, key);
          write(out, member);
        });
      }
      case List<?> list -> {
        start(out, LIST, list.size());
        list.forEach(item -> write(out, item));
      }
      case Instant time -> start(out.writeByte(TIME_TAG), NUMBER, (int) time.getEpochSecond());
      default -> {
        byte[] text = value.toString().getBytes(StandardCharsets.UTF_8);
        start(out, TEXT, text.length);
        out.write(text);
      }
    }
  }

  private static void start(Buffer out, int type, int argument) {
    out.writeByte((type << 5) | FOUR_BYTES_FOLLOW).writeInt(argument);
  }
}
