package io.byssus.tables.dynamodb;

import io.byssus.definitions.ConnectionSettings;
import io.byssus.definitions.Endpoints;
import io.byssus.definitions.Needs;
import io.byssus.proto.definitions.v1.Endpoint;
import io.byssus.runtime.config.Section;
import io.byssus.tables.origin.Catalog;
import io.byssus.tables.origin.Origin;
import io.byssus.tables.origin.SecretFile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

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

  /** The name of the default credentials in permissions. No secret file can have it. */
  private static final String DEFAULT_CREDENTIALS = "(aws-default)";

  private static final Pattern REGION = Pattern.compile("[a-z]{2,4}(-[a-z]{1,20}){1,3}-[0-9]{1,2}");
  private static final Pattern URL =
      Pattern.compile("https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+])(:[0-9]{1,5})?");

  /** The names of the secret files that hold an access key. */
  public record KeyFiles(String id, String secret) {}

  /** Reads the block {@code dynamodb}. */
  public static DynamoDbOrigin read(Section r) {
    r.about("the region and the credentials; tables are named dynamodb.TABLE");
    return new DynamoDbOrigin(
        r.matching("region", REGION, "a region such as eu-west-1")
            .about("the AWS region of the tables")
            .required(),
        url(r, "endpoint", "the server of DynamoDB; by default AWS"),
        url(
            r,
            "streamsEndpoint",
            "the server of DynamoDB Streams; by default the same as endpoint"),
        keyFiles(r),
        r.duration("pollInterval", Duration.ofMillis(1), Duration.ofSeconds(10))
            .about("the pause between two reads of a stream shard that has no backlog")
            .orElse(Duration.ofMillis(200)));
  }

  private static Optional<String> url(Section r, String key, String about) {
    return r.matching(key, URL, "a URL without a path, such as http://127.0.0.1:5000")
        .about(about)
        .optional();
  }

  private static Optional<KeyFiles> keyFiles(Section r) {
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
  public Map<String, Integer> settingFormats() {
    return streamsEndpoint.isPresent() ? Map.of("streamsEndpoint", 4) : Map.of();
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
    addConnection(needs, address);
    // The permission for AWS's DynamoDB endpoint also covers AWS's own endpoint for streams.
    streamsEndpoint.map(Needs::addressOf).ifPresent(streams -> addConnection(needs, streams));
    return needs;
  }

  private void addConnection(Needs needs, String address) {
    needs.connection(
        address,
        Optional.of(keyFiles.map(KeyFiles::secret).orElse(DEFAULT_CREDENTIALS)),
        keyFiles.map(KeyFiles::id));
  }
}
