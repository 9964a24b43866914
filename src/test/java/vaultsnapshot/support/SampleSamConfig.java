package vaultsnapshot.support;

import java.nio.file.Path;

/** The unedited samconfig.toml. Tests must not read the project's own, which users fill in. */
public final class SampleSamConfig {
  public static final Path FILE = Repository.file("src/test/resources/samconfig.toml");

  private SampleSamConfig() {}
}
