package io.byssus.testkit.dynamodb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import io.byssus.testkit.Program;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Moto's implementation of DynamoDB, in its own process. Each of its streams has one shard. */
public final class MotoServer implements DynamoDbServer {
  private static final Pattern LISTENING =
      Pattern.compile("Running on (http://127\\.0\\.0\\.1:\\d+)\\D");
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  /** Moto selects the service and the region by this header, and checks no signature. */
  private static final String AUTHORIZATION =
      "AWS4-HMAC-SHA256 Credential=%s/20260101/%s/dynamodb/aws4_request, Signature=0"
          .formatted(ACCESS_KEY, REGION);

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final Process process;
  private final String endpoint;

  private MotoServer(Process process, String endpoint) {
    this.process = process;
    this.endpoint = endpoint;
  }

  /**
   * Starts a server without tables, and disables metadata look-ups in this JVM. If moto is not
   * installed, ends the calling test as {@link Program} describes.
   *
   * @param directory holds the server's log
   */
  public static MotoServer start(Path directory) throws IOException, InterruptedException {
    System.setProperty("aws.disableEc2Metadata", "true");
    Path log = Files.createDirectories(directory).resolve("moto.log");
    ProcessBuilder builder =
        new ProcessBuilder(Program.MOTO.require(), "--host", "127.0.0.1", "--port", "0")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(name -> name.matches("(AWS|MOTO)_.*"));
    builder
        .environment()
        .putAll(Map.of("HOME", directory.toString(), "AWS_EC2_METADATA_DISABLED", "true"));
    Process process = builder.start();
    MotoServer server = null;
    try {
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!process.waitFor(50, TimeUnit.MILLISECONDS) && System.nanoTime() - deadline < 0) {
        Matcher listening = LISTENING.matcher(Files.readString(log, ISO_8859_1));
        if (listening.find()) {
          server = new MotoServer(process, listening.group(1));
          return server;
        }
      }
      throw new IOException("moto did not start:\n" + Files.readString(log, ISO_8859_1));
    } finally {
      if (server == null) {
        process.destroyForcibly();
      }
    }
  }

  @Override
  public String endpoint() {
    return endpoint;
  }

  @Override
  public JsonNode call(String operation, JsonNode request) throws IOException {
    HttpRequest post =
        HttpRequest.newBuilder(URI.create(endpoint))
            .timeout(TIMEOUT)
            .header("Authorization", AUTHORIZATION)
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
            .POST(HttpRequest.BodyPublishers.ofString(request.toString()))
            .build();
    try {
      HttpResponse<String> response = http.send(post, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException(operation + " failed: " + response.body());
      }
      return JSON.readTree(response.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted during " + operation);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
