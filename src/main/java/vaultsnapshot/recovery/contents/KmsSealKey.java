package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import software.amazon.awssdk.arns.Arn;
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
  @Override
  public byte[] unwrap(String keyArn, byte[] wrappedKey) throws IOException {
    if (keyArn.contains(":key/mrk-")) {
      // The key's own Region can be lost. A replica in AWS_REGION has the same ID.
      try (KmsClient kms = client().build()) {
        String region = kms.serviceClientConfiguration().region().id();
        return decrypt(kms, keyArn.replaceFirst("(:kms:)[^:]*", "$1" + region), wrappedKey);
      } catch (SdkException noReplica) {
        // The key's own Region follows.
      }
    }
    Region region = Region.of(Arn.fromString(keyArn).region().orElseThrow());
    try (KmsClient kms = client().region(region).build()) {
      return decrypt(kms, keyArn, wrappedKey);
    } catch (SdkException failure) {
      throw new ExplainedException(
          "AWS KMS didn't decrypt the snapshot's key: %s. Check that your AWS credentials allow kms:Decrypt on %s%s"
              .formatted(
                  failure.getMessage(),
                  keyArn,
                  keyArn.contains(":key/mrk-") ? ", or set AWS_REGION to a replica's Region" : ""),
          failure);
    }
  }

  /** Returns whether the user's AWS credentials can decrypt snapshots with this seal. */
  public boolean opens(Seal seal) {
    if (!seal.type().equals("awskms") || seal.keyId().isEmpty()) {
      return false;
    }
    try {
      Arrays.fill(new SealedMessage(seal.rootKeyBytes()).unwrapKey(this), (byte) 0);
      return true;
    } catch (IOException denied) {
      return false;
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
