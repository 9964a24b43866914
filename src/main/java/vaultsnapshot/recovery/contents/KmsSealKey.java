package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.kms.KmsClientBuilder;
import vaultsnapshot.core.config.AwsHttpClients;
import vaultsnapshot.core.errors.ExplainedException;

/**
 * Decrypts with the AWS KMS key of a cluster that has auto-unseal.
 *
 * @param beforeUse receives the key's ARN before each request
 */
public record KmsSealKey(Consumer<String> beforeUse) implements SealKeyUnwrapper {
  private static final Pattern ARN = Pattern.compile("arn:[^:]+:kms:([a-z0-9-]+):[^:]*:.+");

  @Override
  public byte[] unwrap(String keyArn, byte[] wrappedKey) throws IOException {
    Matcher arn = ARN.matcher(keyArn);
    if (!arn.matches()) {
      throw new ExplainedException(
          "The snapshot names no valid KMS key, so it can't be decrypted. Use another snapshot.");
    }
    if (keyArn.contains(":key/mrk-")) {
      // The key's own Region can be lost. A replica in AWS_REGION has the same ID.
      try (KmsClient kms = client().build()) {
        String region = kms.serviceClientConfiguration().region().id();
        return decrypt(kms, keyArn.replaceFirst("(:kms:)[^:]*", "$1" + region), wrappedKey);
      } catch (SdkException noReplica) {
        // The key's own Region follows.
      }
    }
    try (KmsClient kms = client().region(Region.of(arn.group(1))).build()) {
      return decrypt(kms, keyArn, wrappedKey);
    } catch (SdkException failure) {
      throw new UnavailableKeyException(
          "AWS KMS didn't decrypt the snapshot's key: %s. Check that your AWS credentials allow kms:Decrypt on %s%s"
              .formatted(
                  failure.getMessage(),
                  keyArn,
                  keyArn.contains(":key/mrk-") ? ", or set AWS_REGION to a replica's Region" : ""),
          failure);
    }
  }

  private static KmsClientBuilder client() {
    return KmsClient.builder().httpClientBuilder(AwsHttpClients.builder());
  }

  private byte[] decrypt(KmsClient kms, String keyArn, byte[] wrappedKey) {
    beforeUse.accept(keyArn);
    return kms.decrypt(
            request -> request.keyId(keyArn).ciphertextBlob(SdkBytes.fromByteArray(wrappedKey)))
        .plaintext()
        .asByteArray();
  }
}
