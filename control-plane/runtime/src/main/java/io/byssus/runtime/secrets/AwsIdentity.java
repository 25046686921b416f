package io.byssus.runtime.secrets;

import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * The AWS credentials of this process. This is the SDK's default chain, except that a configured
 * role is the only candidate: after one failed request to STS, the chain would use the machine's
 * role until the process ends.
 *
 * <p>A module that uses this class must depend on the SDK's {@code sts} module.
 */
public final class AwsIdentity implements AwsCredentialsProvider, SdkAutoCloseable {
  private final AwsCredentialsProvider provider;
  private final Optional<String> role;

  /** Selects the source of credentials without sending a request. */
  public AwsIdentity() {
    boolean hasKey =
        isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID) && isSet(SdkSystemSetting.AWS_SECRET_ACCESS_KEY);
    if (!hasKey
        && isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)
        && isSet(SdkSystemSetting.AWS_ROLE_ARN)) {
      role = SdkSystemSetting.AWS_ROLE_ARN.getStringValue();
      provider = WebIdentityTokenFileCredentialsProvider.create();
    } else {
      role = hasKey ? Optional.empty() : roleOfProfile();
      provider =
          role.isPresent()
              ? ProfileCredentialsProvider.create()
              : DefaultCredentialsProvider.builder().build();
    }
  }

  private static boolean isSet(SdkSystemSetting setting) {
    return setting.getStringValue().filter(value -> !value.isBlank()).isPresent();
  }

  private static Optional<String> roleOfProfile() {
    try {
      return ProfileFile.defaultProfileFile()
          .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
          .flatMap(profile -> profile.property(ProfileProperty.ROLE_ARN));
    } catch (RuntimeException e) {
      throw SdkClientException.create("the AWS profile files cannot be read: " + e.getMessage(), e);
    }
  }

  @Override
  public AwsCredentials resolveCredentials() {
    try {
      return provider.resolveCredentials();
    } catch (RuntimeException e) {
      if (role.isEmpty()) {
        throw e;
      }
      // The server's message can quote the signed request, including a session token.
      String reason =
          e instanceof AwsServiceException response
              ? "STS responded with HTTP %d %s"
                  .formatted(response.statusCode(), response.awsErrorDetails().errorCode())
              : e.getMessage();
      throw SdkClientException.create(
          "cannot assume role %s (%s); check its trust policy, the token file or source profile, and the connection to STS"
              .formatted(role.get(), reason),
          e);
    }
  }

  @Override
  public void close() {
    ((SdkAutoCloseable) provider).close();
  }
}
