package io.byssus.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.byssus.ports.FreePorts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * An S3 server (MinIO) on a free loopback port. Its objects survive {@link #stop}.
 *
 * <p>Configure a client with all of {@link #endpoint}, {@link #REGION} and {@link
 * #credentialsFile}, so that it has no reason to look for settings elsewhere. Start a client in
 * another JVM with {@link #CLIENT_FLAG}.
 */
public final class S3Process implements AutoCloseable {
  /** The server's region. */
  public static final String REGION = "us-east-1";

  /** The only access key. */
  public static final String ACCESS_KEY = "dummy-user";

  /** The secret of {@link #ACCESS_KEY}. */
  public static final String SECRET_KEY = "dummy-secret";

  private static final String NO_METADATA = "aws.disableEc2Metadata";

  /** The JVM flag that disables the AWS SDK's instance metadata look-ups. */
  public static final String CLIENT_FLAG = "-D" + NO_METADATA + "=true";

  private static final long START_TIMEOUT_SECONDS = 60;

  private final String executable;
  private final Path directory;
  private int port;
  private Process process;

  private S3Process(String executable, Path directory) {
    this.executable = executable;
    this.directory = directory;
  }

  /**
   * Starts a server without buckets, and disables metadata look-ups in this JVM. If MinIO is not
   * installed, ends the calling test as {@link Program} describes.
   *
   * @param directory holds the server's objects, its log and the credentials file
   */
  public static S3Process start(Path directory) throws IOException {
    S3Process server = new S3Process(Program.S3.require(), directory.toAbsolutePath());
    System.setProperty(NO_METADATA, "true");
    Files.createDirectories(server.objects());
    Files.writeString(
        server.credentialsFile(),
        "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n"
            .formatted(ACCESS_KEY, SECRET_KEY));
    server.port = FreePorts.nextUntilExit();
    server.launch();
    return server;
  }

  /** The server's URL. */
  public String endpoint() {
    return "http://127.0.0.1:" + port;
  }

  /** A file in the AWS shared-credentials format that gives access to every bucket. */
  public Path credentialsFile() {
    return directory.resolve("credentials");
  }

  /** Creates a bucket unless it exists, and returns its URL {@code s3://NAME}. */
  public String createBucket(String name) throws IOException {
    // MinIO treats every folder of its drive as a bucket.
    Files.createDirectories(objects().resolve(name));
    return "s3://" + name;
  }

  /** Kills the server if it is running. */
  public synchronized void stop() {
    process.destroyForcibly().onExit().join();
  }

  /** Kills the server if it is running, and starts it on the same port with the same objects. */
  public synchronized void restart() throws IOException {
    stop();
    launch();
  }

  @Override
  public void close() {
    stop();
  }

  /** Returns when the server is ready. After a failure it is not running. */
  private synchronized void launch() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
                List.of(
                    executable,
                    "server",
                    "--address=127.0.0.1:" + port,
                    "--certs-dir=" + directory.resolve("certs"),
                    objects().toString()))
            .redirectErrorStream(true)
            .redirectOutput(log().toFile());
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.startsWith("MINIO_"));
    environment.putAll(
        Map.of(
            "HOME", directory.toString(),
            "MINIO_ROOT_USER", ACCESS_KEY,
            "MINIO_ROOT_PASSWORD", SECRET_KEY,
            "MINIO_SITE_REGION", REGION,
            "MINIO_UPDATE", "off",
            "MINIO_BROWSER", "off",
            "MINIO_CALLHOME_ENABLE", "off",
            // Allows a drive on the root file system, and preallocates less memory.
            "MINIO_CI_CD", "on",
            "GOMEMLIMIT", "256MiB"));
    process = builder.start();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
    try {
      while (!process.waitFor(20, TimeUnit.MILLISECONDS) && System.nanoTime() - deadline < 0) {
        if (Files.readString(log(), ISO_8859_1).contains("API: " + endpoint())) {
          return;
        }
      }
    } catch (InterruptedException e) {
      stop();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while starting " + executable);
    }
    stop();
    throw new IOException(executable + " did not start:\n" + Files.readString(log(), ISO_8859_1));
  }

  private Path objects() {
    return directory.resolve("objects");
  }

  private Path log() {
    return directory.resolve("minio.log");
  }
}
