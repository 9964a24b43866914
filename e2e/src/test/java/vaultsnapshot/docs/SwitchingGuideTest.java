package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.template.ExampleStack;

/** A team's old backup job must keep working while they switch to the function. */
final class SwitchingGuideTest {
  @Test
  void guideKeepsOtherWritersOutOfThePrefixThatThePolicyRestricts() throws IOException {
    String policy =
        ExampleStack.with(Map.of("ExistingBucketName", "backups", "ClusterName", "new"))
            .output("BucketPolicy")
            .orElseThrow();

    assertThat(policy).containsPattern("s3:PutObject\", \"Resource\": \"[^\"]*:backups/new/\\*\"");
    assertThat(Files.readString(Repository.file("docs/recover/existing-backups.md")))
        .contains("separate prefix", "If-None-Match");
    assertThat(Files.readString(Repository.file("docs/setup/existing-bucket.md")))
        .contains("If-None-Match");
  }
}
