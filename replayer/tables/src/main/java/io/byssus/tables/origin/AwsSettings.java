package io.byssus.tables.origin;

import io.byssus.definitions.Needs;
import io.byssus.runtime.config.Section;
import io.byssus.runtime.config.Setting;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/** The settings with which a definition reaches an AWS service. */
public final class AwsSettings {
  /** The name of the default credentials in permissions. No secret file can have it. */
  private static final String DEFAULT_CREDENTIALS = "(aws-default)";

  private static final Pattern REGION = Pattern.compile("[a-z]{2,4}(-[a-z]{1,20}){1,3}-[0-9]{1,2}");
  private static final Pattern URL =
      Pattern.compile("https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:[0-9]{1,5})?");

  private AwsSettings() {}

  /** The names of the secret files that hold an access key. */
  public record KeyFiles(String id, String secret) {
    /** Reads the files; {@code secrets} returns the content of one. */
    public AwsCredentialsProvider read(UnaryOperator<String> secrets) {
      return key(secrets.apply(id), secrets.apply(secret));
    }
  }

  private static AwsCredentialsProvider key(String id, String secret) {
    if (!id.strip().matches("\\p{Graph}+") || secret.isBlank()) {
      throw SdkClientException.create(
          "accessKeyIdFile and secretAccessKeyFile must each contain one line with only the value");
    }
    return StaticCredentialsProvider.create(AwsBasicCredentials.create(id.strip(), secret.strip()));
  }

  /** Returns the setting {@code region}. */
  public static Setting<String> region(Section r) {
    return r.matching("region", REGION, "a region such as eu-west-1");
  }

  /** Reads the URL of a server. */
  public static Optional<String> url(Section r, String key, String about) {
    return r.matching(key, URL, "a URL without a path, such as http://127.0.0.1:5000")
        .about(about)
        .optional();
  }

  /** Reads the credentials; empty for the AWS SDK's default credentials chain. */
  public static Optional<KeyFiles> keyFiles(Section r) {
    Optional<String> id = file(r, "accessKeyIdFile", "the id of an access key");
    Optional<String> secret = file(r, "secretAccessKeyFile", "the secret of that key");
    boolean useDefault =
        r.flag("defaultCredentials")
            .about("uses the replayers' own AWS credentials instead of an access key from files")
            .orElse(false);
    boolean hasId = r.hasKey("accessKeyIdFile");
    if (hasId == useDefault || r.hasKey("secretAccessKeyFile") == useDefault) {
      r.problem(
          hasId ? "secretAccessKeyFile" : "accessKeyIdFile",
          "set either both accessKeyIdFile and secretAccessKeyFile, or defaultCredentials: true");
    } else if (!useDefault && (id.isEmpty() || secret.isEmpty())) {
      r.problem(id.isEmpty() ? "accessKeyIdFile" : "secretAccessKeyFile", "must name a file");
    }
    return id.flatMap(idFile -> secret.map(secretFile -> new KeyFiles(idFile, secretFile)));
  }

  private static Optional<String> file(Section r, String key, String content) {
    return SecretFile.setting(r, key)
        .about("a file with " + content + ", in the replayers' secrets directory")
        .optional();
  }

  /** Adds the permissions to send the credentials to {@code HOST:PORT}. */
  public static void addConnection(Needs needs, String address, Optional<KeyFiles> keyFiles) {
    needs.connection(
        address,
        Optional.of(keyFiles.map(KeyFiles::secret).orElse(DEFAULT_CREDENTIALS)),
        keyFiles.map(KeyFiles::id));
  }
}
