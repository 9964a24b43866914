package vaultsnapshot.core.catalog;

import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.core.text.TerminalText;

/**
 * A cluster's root key, encrypted with its recovery keys. This class only parses and formats the
 * JSON file. docs/dev/formats.md describes the format, which every later release must be able to
 * read.
 *
 * @param createdAt the creation time in ISO 8601. Kept as a string, because its exact bytes are
 *     authenticated
 * @param threshold how many recovery keys are needed
 * @param kmsCiphertext a ciphertext that the cluster's KMS key can decrypt, in base64, for testing
 *     whether KMS really is unavailable
 * @param rootKeyEntrySha256 the hash of the storage entry that holds the root key. A rekey changes
 *     it
 * @param recoveryKeyEntrySha256 the hash of the storage entry that holds the recovery key. New
 *     recovery keys change it
 * @param salt the salt for deriving the AES key from the recovery keys, in base64
 * @param encryptedRootKey the AES-GCM nonce, ciphertext and tag of the root key, in base64
 */
public record SpareKey(
    String createdAt,
    String kmsKeyArn,
    String kmsCiphertext,
    int threshold,
    String rootKeyEntrySha256,
    String recoveryKeyEntrySha256,
    String salt,
    String encryptedRootKey) {

  /** The size limit for reading a spare key file. Real files are smaller than 1 KiB. */
  public static final int MAX_BYTES = 32 << 10;

  /**
   * The format's name and version. It is the HKDF info of the key derivation, and the start of
   * AES-GCM's additional authenticated data.
   */
  public static final String FORMAT_LABEL = "vault-snapshot spare key 1";

  private static final String VERSION_FIELD = "spareKeyVersion";
  private static final long FORMAT_VERSION = 1;
  private static final String BASE64_REGEX = "[A-Za-z0-9+/]+={0,2}";
  private static final String SHA256_REGEX = "[0-9a-f]{64}";

  /** Parses a spare key file. Errors show {@code name}, which is the file's path or S3 key. */
  public static SpareKey fromJson(String name, String text) throws ExplainedException {
    JsonObject json = Json.parseObject(text).orElseGet(JsonObject::new);
    Optional<Long> version = Json.wholeNumber(json, VERSION_FIELD);
    if (version.isEmpty() || version.get() != FORMAT_VERSION) {
      throw new ExplainedException(
          TerminalText.escapeLine(name)
              + (version.orElse(0L) > FORMAT_VERSION
                  ? " is a spare key in a newer format. Use a newer version of vault-snapshot."
                  : " isn't a spare key file, or is incomplete, so it can't decrypt snapshots. Use an intact copy of the file that 'vault-snapshot spare-key' created."));
    }
    FieldReader fields = new FieldReader(name, json);
    return new SpareKey(
        fields.requireText("createdAt", "[0-9T:.-]{19,29}Z"),
        fields.requireText("kmsKeyArn", SealFingerprint.KMS_KEY_ARN_PATTERN.pattern()),
        fields.requireBase64("kmsCiphertext"),
        Json.wholeNumber(json, "threshold")
            .filter(keyCount -> keyCount >= 1 && keyCount <= 255)
            .orElseThrow(() -> fields.damagedError("threshold"))
            .intValue(),
        fields.requireText("rootKeyEntrySha256", SHA256_REGEX),
        fields.requireText("recoveryKeyEntrySha256", SHA256_REGEX),
        fields.requireBase64("salt"),
        fields.requireBase64("encryptedRootKey"));
  }

  private record FieldReader(String name, JsonObject json) {
    String requireText(String field, String pattern) throws ExplainedException {
      return Json.text(json, field)
          .filter(value -> value.matches(pattern))
          .orElseThrow(() -> damagedError(field));
    }

    /** Requires canonical base64, or else a changed character could decode to the same bytes. */
    String requireBase64(String field) throws ExplainedException {
      String value = requireText(field, BASE64_REGEX);
      if (value.length() % 4 != 0
          || !Base64.getEncoder().encodeToString(Base64.getDecoder().decode(value)).equals(value)) {
        throw damagedError(field);
      }
      return value;
    }

    /** Omits the JSON, because a file that was passed by mistake can contain secrets. */
    @Override
    public String toString() {
      return name;
    }

    ExplainedException damagedError(String field) {
      return new ExplainedException(
          "The spare key %s is damaged: its field '%s' is missing or invalid. Use another copy."
              .formatted(TerminalText.escapeLine(name), field));
    }
  }

  public String toJson() {
    JsonObject json = Json.of(VERSION_FIELD, FORMAT_VERSION);
    json.asMap().putAll(JsonMapper.toObject(this).asMap());
    return JsonMapper.format(json);
  }

  /**
   * Returns the additional authenticated data for the AES-GCM encryption of the root key: the
   * format's label and all other fields, one per line. The result doesn't depend on the JSON's
   * formatting, and is unambiguous because no field can contain a line break.
   */
  public byte[] additionalAuthenticatedData() {
    return String.join(
            "\n",
            FORMAT_LABEL,
            createdAt,
            kmsKeyArn,
            kmsCiphertext,
            Integer.toString(threshold),
            rootKeyEntrySha256,
            recoveryKeyEntrySha256,
            salt)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns whether {@code arn} is the spare key's KMS key, or a replica of it. */
  public boolean isForKmsKey(String arn) {
    return SealFingerprint.withoutReplicaRegion(arn)
        .equals(SealFingerprint.withoutReplicaRegion(kmsKeyArn));
  }

  public SpareKey withEncryptedRootKey(String ciphertext) {
    return new SpareKey(
        createdAt,
        kmsKeyArn,
        kmsCiphertext,
        threshold,
        rootKeyEntrySha256,
        recoveryKeyEntrySha256,
        salt,
        ciphertext);
  }
}
