package vaultsnapshot.stack;

import java.util.Map;

/**
 * The defaults of the parameters in template.yaml. The CLI also runs without that file, and asking
 * CloudFormation for them would need another permission.
 */
final class TemplateDefaults {
  private static final Map<String, String> NOT_EMPTY =
      Map.of(
          "Schedule",
          "rate(1 hour)",
          "MaxAgeHours",
          "3",
          "RestoreTestDays",
          "0",
          "RetentionDays",
          "2,14,60,400",
          "Staging",
          "stream",
          "MemoryMegabytes",
          "1769",
          "TimeoutMinutes",
          "15",
          "EncryptionKey",
          "create",
          "ObjectLockMode",
          "none",
          "ObjectLockDays",
          "9");

  private TemplateDefaults() {}

  static String of(String parameter) {
    return NOT_EMPTY.getOrDefault(parameter, "");
  }
}
