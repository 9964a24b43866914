package vaultsnapshot.recovery.snapshot.edit;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Makes the leases of batch tokens safe for a cluster that can't decrypt those tokens.
 *
 * <p>When such a lease ends, OpenBao decrypts its token to find the parent, and crashes if that
 * fails. It only hashes a service token, so the lease is relabeled as a service token's.
 */
final class BatchTokenLeases {
  private static final Pattern LEASE_KEY = Pattern.compile("(namespaces/[^/]+/)?sys/expire/id/");

  /** The server writes JSON without spaces. Type 1 is a service token, and 2 a batch token. */
  private static final byte[] BATCH_TYPE_FIELD =
      "\"token_type\":2".getBytes(StandardCharsets.US_ASCII);

  private static final byte SERVICE_TYPE = '1';

  private BatchTokenLeases() {}

  /** Changes the record in place if it is a batch token's lease. Its size stays the same. */
  static void relabel(String storageKey, byte[] content) {
    if (!LEASE_KEY.matcher(storageKey).lookingAt()) {
      return;
    }
    int start = indexOfBatchTypeField(content);
    if (start >= 0) {
      content[start + BATCH_TYPE_FIELD.length - 1] = SERVICE_TYPE;
    }
  }

  /**
   * Looks only at the lease's own fields, because the leased secret can have one of the same name.
   * Parsed by hand: a JSON parser doesn't report positions, and would copy that secret.
   */
  private static int indexOfBatchTypeField(byte[] json) {
    int depth = 0;
    for (int index = 0; index < json.length; index++) {
      if (depth == 1 && isBatchTypeFieldAt(json, index)) {
        return index;
      }
      switch (json[index]) {
        case '{' -> depth++;
        case '}' -> depth--;
        case '"' -> index = indexOfClosingQuote(json, index);
        default -> {}
      }
    }
    return -1;
  }

  private static boolean isBatchTypeFieldAt(byte[] json, int start) {
    int end = Math.min(start + BATCH_TYPE_FIELD.length, json.length);
    return Arrays.equals(json, start, end, BATCH_TYPE_FIELD, 0, BATCH_TYPE_FIELD.length);
  }

  private static int indexOfClosingQuote(byte[] json, int openingQuote) {
    int index = openingQuote + 1;
    while (index < json.length && json[index] != '"') {
      index += json[index] == '\\' ? 2 : 1;
    }
    return index;
  }
}
