package vaultsnapshot.stack;

import java.util.Map;

/**
 * The defaults of the parameters in template.yaml. The CLI also runs without that file, and asking
 * CloudFormation for them would need another permission.
 */
public final class TemplateDefaults {
  private static final Map<String, String> NON_EMPTY_DEFAULTS =
      Map.ofEntries(
          Map.entry("Schedule", "rate(1 hour)"),
          Map.entry("MaxAgeHours", "3"),
          Map.entry("RestoreTestDays", "0"),
          Map.entry("RetentionDays", "7,30,90,400"),
          Map.entry("Staging", "stream"),
          Map.entry("Architecture", "x86_64"),
          Map.entry("MemoryMegabytes", "1769"),
          Map.entry("TimeoutMinutes", "15"),
          Map.entry("EncryptionKey", "create"),
          Map.entry("ObjectLockMode", "none"),
          Map.entry("ObjectLockDays", "9"));

  /** A stack that was created with one of these keeps it, because SAM keeps deployed values. */
  private static final Map<String, String> FORMER_DEFAULTS = Map.of("RetentionDays", "2,14,60,400");

  private TemplateDefaults() {}

  public static boolean wasDefault(String parameter, String value) {
    return value.equals(FORMER_DEFAULTS.get(parameter));
  }

  public static String defaultValue(String parameter) {
    return NON_EMPTY_DEFAULTS.getOrDefault(parameter, "");
  }
}
