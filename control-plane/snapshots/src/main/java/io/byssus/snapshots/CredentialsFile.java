package io.byssus.snapshots;

import io.byssus.model.Utf8Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * The access keys in the profile {@code [default]} of an AWS shared-credentials file. The file is
 * read for every request, so rotated keys apply at once.
 *
 * <p>The SDK's parser is not used because it logs parts of malformed lines, which may be secrets.
 */
final class CredentialsFile implements AwsCredentialsProvider {

  private final Path file;

  CredentialsFile(Path file) {
    this.file = file;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    Map<String, String> profile = defaultProfile(read());
    String id = required(profile, "aws_access_key_id");
    String secret = required(profile, "aws_secret_access_key");
    String token = profile.getOrDefault("aws_session_token", "");
    return token.isEmpty()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  private String read() {
    try {
      return Utf8Text.read(file);
    } catch (IOException e) {
      throw SdkClientException.create(
          "credentials file %s cannot be read (%s)".formatted(file, e), e);
    }
  }

  private static Map<String, String> defaultProfile(String text) {
    Map<String, String> profile = new HashMap<>();
    boolean inDefault = false;
    for (String commented : text.lines().toList()) {
      String line = commented.replaceFirst("(^|\\s)[#;].*", "").strip();
      int equals = line.indexOf('=');
      if (line.startsWith("[")) {
        inDefault = line.matches("\\[\\s*default\\s*].*");
      } else if (inDefault && equals > 0) {
        profile.put(
            line.substring(0, equals).strip().toLowerCase(Locale.ROOT),
            line.substring(equals + 1).strip());
      }
    }
    return profile;
  }

  private String required(Map<String, String> profile, String name) {
    String value = profile.getOrDefault(name, "");
    if (value.isEmpty()) {
      throw SdkClientException.create(
          "credentials file %s needs a line '%s = VALUE' in the profile [default]"
              .formatted(file, name));
    }
    return value;
  }
}
