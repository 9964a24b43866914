package vaultsnapshot.account;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.profiles.ProfileFile;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.files.TextFile;

/**
 * The user's AWS config and credentials files. A missing or inaccessible file counts as empty. The
 * credentials file is also kept alone, because its access keys override the config file's.
 */
record ProfileFiles(ProfileFile mergedFile, ProfileFile credentialsFile) {
  private static final int UNREACHABLE_INDENT = Integer.MAX_VALUE;
  private static final Pattern SETTING_PATTERN = Pattern.compile("([\\w.-]+)\\s*[=:](.*)");

  static ProfileFiles read(AwsVariables variables) throws InvalidInputException {
    String configName = variables.get("AWS_CONFIG_FILE").orElse("~/.aws/config");
    String credentialsName =
        variables.get("AWS_SHARED_CREDENTIALS_FILE").orElse("~/.aws/credentials");
    ProfileFile config = read(variables.expandTilde(configName), ProfileFile.Type.CONFIGURATION);
    ProfileFile credentials =
        read(variables.expandTilde(credentialsName), ProfileFile.Type.CREDENTIALS);
    return new ProfileFiles(
        ProfileFile.aggregator().addFile(credentials).addFile(config).build(), credentials);
  }

  private static ProfileFile read(Path file, ProfileFile.Type type) throws InvalidInputException {
    try {
      boolean isReadable = Files.isRegularFile(file) && Files.isReadable(file);
      String text = isReadable ? TextFile.decode(Files.readAllBytes(file)) : "";
      return ProfileFile.builder().type(type).content(toSdkSyntax(text)).build();
    } catch (TextFile.EncodingException wrongEncoding) {
      throw new InvalidInputException(
          "Configuration error", TerminalText.escapeLine(file + " " + wrongEncoding.getMessage()));
    } catch (IOException | IllegalArgumentException | IllegalStateException failure) {
      throw new InvalidInputException(
          "Configuration error",
          TerminalText.escapeLine(file + " can't be read: " + failure.getMessage()));
    }
  }

  /**
   * Rewrites an AWS config file so that the SDK's parser reads it as the AWS CLI does: removes
   * indentation, and converts setting names to lower case. Line numbers stay the same.
   */
  static String toSdkSyntax(String text) {
    StringBuilder result = new StringBuilder();
    // A line that is indented further than the previous setting continues it, and so keeps its
    // indentation. At the start of a section, there is no setting to continue.
    int settingIndent = UNREACHABLE_INDENT;
    for (String line : text.lines().toList()) {
      String content = line.stripLeading();
      int indent = line.length() - content.length();
      Matcher setting = SETTING_PATTERN.matcher(content);
      if (content.isEmpty() || content.startsWith("#") || content.startsWith(";")) {
        result.append(content);
      } else if (indent > settingIndent) {
        result.append(line);
      } else if (setting.matches()) {
        settingIndent = indent;
        String name = setting.group(1).toLowerCase(Locale.ROOT);
        result.append(name).append(" =").append(setting.group(2));
      } else {
        settingIndent = content.startsWith("[") ? UNREACHABLE_INDENT : indent;
        result.append(content);
      }
      result.append('\n');
    }
    return result.toString();
  }

  Optional<String> setting(String profile, String name) {
    return mergedFile
        .profile(profile)
        .flatMap(awsProfile -> awsProfile.property(name))
        .filter(value -> !value.isBlank());
  }

  Optional<String> endpointUrl(String profile, String service) {
    return setting(profile, "services")
        .flatMap(name -> mergedFile.getSection("services", name))
        .flatMap(section -> section.property(service + ".endpoint_url"))
        .or(() -> setting(profile, "endpoint_url"));
  }

  /** Omits the files' content, which includes secret keys. */
  @Override
  public String toString() {
    return "AWS profile files";
  }
}
