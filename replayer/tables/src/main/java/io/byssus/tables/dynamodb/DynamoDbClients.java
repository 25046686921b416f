package io.byssus.tables.dynamodb;

import io.byssus.runtime.secrets.AwsIdentity;
import java.net.URI;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * The clients of DynamoDB and DynamoDB Streams for a {@link DynamoDbOrigin}. The constructor and
 * all requests throw {@link SdkException}s.
 */
public final class DynamoDbClients implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);
  private static final int MAX_ATTEMPTS = 6;
  private static final String LOOPBACK = "https?://(localhost|127[.0-9]+|\\[::1])(:.*)?";

  private static final Set<String> LOGIN_ERRORS =
      Set.of(
          "UnrecognizedClientException",
          "InvalidSignatureException",
          "IncompleteSignatureException",
          "MissingAuthenticationTokenException",
          "ExpiredTokenException");

  private final DynamoDbOrigin origin;
  private final AwsCredentialsProvider credentials;
  private final DynamoDbClient tables;
  private final DynamoDbStreamsClient streams;

  /**
   * Creates the clients without connecting.
   *
   * @param secrets returns the content of a file in the secrets directory
   * @param retries whether a request blocks while it is retried, or fails at once
   */
  public DynamoDbClients(DynamoDbOrigin origin, UnaryOperator<String> secrets, boolean retries) {
    this.origin = origin;
    credentials = origin.keyFiles().map(files -> files.read(secrets)).orElseGet(AwsIdentity::new);
    tables = build(DynamoDbClient.builder(), origin.endpoint(), retries);
    streams =
        build(
            DynamoDbStreamsClient.builder(),
            origin.streamsEndpoint().or(origin::endpoint),
            retries);
  }

  private <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> C build(
      B builder, Optional<String> endpoint, boolean retries) {
    BackoffStrategy backoff =
        BackoffStrategy.exponentialDelay(Duration.ofMillis(50), Duration.ofSeconds(2));
    ClientOverrideConfiguration.Builder overrides =
        ClientOverrideConfiguration.builder()
            .retryStrategy(
                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                    .maxAttempts(retries ? MAX_ATTEMPTS : 1)
                    .backoffStrategy(backoff)
                    .throttlingBackoffStrategy(backoff)
                    .build());
    if (origin.keyFiles().isPresent()) {
      // The files in ~/.aws must not affect a source that has its own credentials.
      overrides.defaultProfileFile(ProfileFile.aggregator().build());
    }
    boolean proxy = endpoint.filter(url -> url.matches(LOOPBACK)).isEmpty();
    endpoint.map(URI::create).ifPresent(builder::endpointOverride);
    return builder
        .region(Region.of(origin.region()))
        .credentialsProvider(credentials)
        .defaultsMode(DefaultsMode.STANDARD)
        .overrideConfiguration(overrides.build())
        .httpClientBuilder(
            UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(READ_TIMEOUT)
                .proxyConfiguration(
                    p -> p.useSystemPropertyValues(proxy).useEnvironmentVariablesValues(proxy)))
        .build();
  }

  /** The client of DynamoDB. */
  public DynamoDbClient tables() {
    return tables;
  }

  /** The client of DynamoDB Streams. */
  public DynamoDbStreamsClient streams() {
    return streams;
  }

  /** Returns empty if the table does not exist or is being deleted. */
  public Optional<TableDescription> describe(String table) {
    try {
      return Optional.of(tables.describeTable(r -> r.tableName(table)).table())
          .filter(found -> found.tableStatus() != TableStatus.DELETING);
    } catch (ResourceNotFoundException e) {
      return Optional.empty();
    }
  }

  /** Maps the partition key, and then the sort key, to its type: S, N or B. */
  public static Map<String, String> keys(TableDescription table) {
    Map<String, String> types = new HashMap<>();
    table
        .attributeDefinitions()
        .forEach(a -> types.put(a.attributeName(), a.attributeTypeAsString()));
    Map<String, String> keys = new LinkedHashMap<>();
    table.keySchema().stream()
        .sorted(Comparator.comparing(part -> part.keyType() != KeyType.HASH))
        .forEach(part -> keys.put(part.attributeName(), types.get(part.attributeName())));
    return keys;
  }

  /** Whether the credentials lack a permission. */
  public static boolean isDenied(SdkException e) {
    return code(e).equals("AccessDeniedException");
  }

  /** Whether the server does not accept the credentials. */
  public static boolean isLoginRefused(SdkException e) {
    return LOGIN_ERRORS.contains(code(e));
  }

  /** Describes a failure for users. Unlike the exception, the text contains no credentials. */
  public static String text(SdkException e) {
    if (isLoginRefused(e)) {
      // The server's message can quote the signed request, including a session token.
      return "DynamoDB rejected the credentials (%s); check the access key and the replayer's clock"
          .formatted(code(e));
    }
    return isDenied(e)
        ? "DynamoDB denied a request: %s; allow that action in the IAM policy of the credentials"
            .formatted(((AwsServiceException) e).awsErrorDetails().errorMessage())
        : "a request to DynamoDB failed: " + (code(e) + " " + e.getMessage()).strip();
  }

  private static String code(SdkException e) {
    return e instanceof AwsServiceException error && error.awsErrorDetails() != null
        ? String.valueOf(error.awsErrorDetails().errorCode())
        : "";
  }

  @Override
  public void close() {
    tables.close();
    streams.close();
  }
}
