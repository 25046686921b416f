package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * An AWS Security Token Service on a loopback port. While it is open, system properties direct the
 * AWS SDK of this JVM to it, so a test that uses it must be {@code @Isolated}.
 *
 * <p>The default profile has the access key {@code machine}. The service issues the key {@code
 * role-of-X}, where X is the web-identity token or the caller's access key.
 */
public final class FakeSts implements AutoCloseable {
  /** The role that clients assume. */
  public static final String ROLE = "arn:aws:iam::000000000000:role/byssus";

  private static final String KEYS = "aws_access_key_id=machine\naws_secret_access_key=dummy\n";

  private final Map<String, String> formerProperties = new HashMap<>();
  private final Path directory;
  private final HttpServer server;
  private volatile boolean denying;

  /** Starts the service, and writes the SDK's files into a directory. */
  public FakeSts(Path directory) throws IOException {
    assumeTrue(
        System.getenv("AWS_ACCESS_KEY_ID") == null && System.getenv("AWS_ROLE_ARN") == null,
        "the environment has AWS credentials, which would take precedence");
    this.directory = directory;
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::handle);
    server.start();
    System.setProperty("aws.disableEc2Metadata", "true");
    set("aws.endpointUrlSts", "http://127.0.0.1:" + server.getAddress().getPort());
    // Without a region, the SDK ignores that endpoint and calls Amazon's.
    set("aws.region", "us-east-1");
    set("aws.profile", "default");
    setFile("aws.sharedCredentialsFile", "[default]\n" + KEYS);
    setFile("aws.configFile", "[profile role]\nsource_profile=default\nrole_arn=" + ROLE + "\n");
  }

  /** Configures a web identity as Amazon EKS does, or replaces its token. */
  public void useWebIdentity(String token) throws IOException {
    set("aws.roleArn", ROLE);
    setFile("aws.webIdentityTokenFile", token);
  }

  /** Selects a profile that assumes the role with the default profile's key. */
  public void useRoleProfile() {
    set("aws.profile", "role");
  }

  /** Sets whether requests are denied. */
  public void deny(boolean deny) {
    denying = deny;
  }

  /** The access key that signed a request. */
  public static String accessKey(HttpExchange exchange) {
    return exchange
        .getRequestHeaders()
        .getFirst("Authorization")
        .replaceFirst(".*Credential=([^/]*)/.*", "$1");
  }

  private void handle(HttpExchange exchange) throws IOException {
    Map<String, String> form =
        FakeS3.parameters(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    if (denying || !ROLE.equals(form.get("RoleArn"))) {
      FakeS3.respond(
          exchange, 403, "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>");
      return;
    }
    String caller =
        form.containsKey("WebIdentityToken") ? form.get("WebIdentityToken") : accessKey(exchange);
    // The SDK renews credentials that expire within a minute, so each request gets new ones.
    FakeS3.respond(
        exchange,
        200,
        """
        <%1$sResponse><%1$sResult><Credentials>
          <AccessKeyId>role-of-%2$s</AccessKeyId><SecretAccessKey>dummy</SecretAccessKey>
          <SessionToken>dummy</SessionToken><Expiration>%3$s</Expiration>
        </Credentials></%1$sResult></%1$sResponse>
        """
            .formatted(form.get("Action"), caller, Instant.now().plusSeconds(59)));
  }

  private void setFile(String property, String content) throws IOException {
    set(property, Files.writeString(directory.resolve(property), content).toString());
  }

  private void set(String property, String value) {
    String former = System.setProperty(property, value);
    if (!formerProperties.containsKey(property)) {
      formerProperties.put(property, former);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    formerProperties.forEach(
        (property, value) -> {
          if (value == null) {
            System.clearProperty(property);
          } else {
            System.setProperty(property, value);
          }
        });
  }
}
