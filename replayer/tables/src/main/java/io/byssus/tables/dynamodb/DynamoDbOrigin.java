package io.byssus.tables.dynamodb;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.tables.origin.AwsSettings;
import io.byssus.tables.origin.AwsSettings.KeyFiles;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Origin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The DynamoDB tables of one region. They are named {@code dynamodb.TABLE}.
 *
 * @param endpoint the URL of DynamoDB; empty for AWS's endpoint in the region
 * @param streamsEndpoint the URL of DynamoDB Streams; empty for {@code endpoint}, or else AWS's
 * @param keyFiles empty for the AWS SDK's default credentials chain
 * @param pollInterval the pause between two reads of a shard that has no backlog
 */
public record DynamoDbOrigin(
    String region,
    Optional<String> endpoint,
    Optional<String> streamsEndpoint,
    Optional<KeyFiles> keyFiles,
    Duration pollInterval)
    implements Origin {
  /** The first part of every table's name. */
  public static final String DATABASE = "dynamodb";

  /** Reads the block {@code dynamodb}. */
  public static DynamoDbOrigin read(Section r) {
    r.about("the region and the credentials; tables are named dynamodb.TABLE");
    return new DynamoDbOrigin(
        AwsSettings.region(r).about("the AWS region of the tables").required(),
        AwsSettings.url(r, "endpoint", "the DynamoDB endpoint; by default AWS"),
        AwsSettings.url(
            r,
            "streamsEndpoint",
            "the DynamoDB Streams endpoint; by default the value of 'endpoint'"),
        AwsSettings.keyFiles(r),
        r.duration("pollInterval", Duration.ofMillis(1), Duration.ofSeconds(10))
            .about("the pause between two reads of a stream shard that has no backlog")
            .orElse(Duration.ofMillis(200)));
  }

  @Override
  public Catalog catalog(UnaryOperator<String> secrets) {
    return new DynamoDbCatalog(this, secrets);
  }

  /** The credentials select the AWS account, so they are part of the address. */
  @Override
  public Optional<ConnectionSettings> connection() {
    return Optional.of(
        new ConnectionSettings(
            DATABASE,
            List.of(),
            List.of(
                "endpoint",
                "streamsEndpoint",
                "accessKeyIdFile",
                "secretAccessKeyFile",
                "defaultCredentials"),
            List.of("region")));
  }

  @Override
  public String retention() {
    return "DynamoDB retains a stream for 24 hours, so resume before then; otherwise capture takes"
        + " a new snapshot, and the changes in between are skipped";
  }

  @Override
  public boolean writesOutside() {
    return false;
  }

  @Override
  public boolean hasShadowTables() {
    return false;
  }

  @Override
  public Endpoint describe() {
    return Endpoints.of(DATABASE, endpoint.orElse(region));
  }

  @Override
  public Needs needs() {
    String address =
        endpoint.map(Needs::addressOf).orElse("dynamodb." + region + ".amazonaws.com:443");
    var needs = new Needs();
    AwsSettings.addConnection(needs, address, keyFiles);
    // The permission for AWS's DynamoDB endpoint also covers AWS's own endpoint for streams.
    streamsEndpoint
        .map(Needs::addressOf)
        .ifPresent(streams -> AwsSettings.addConnection(needs, streams, keyFiles));
    return needs;
  }
}
