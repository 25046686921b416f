package io.byssus.snapshots;

import com.google.common.net.InetAddresses;
import io.byssus.clustermap.Threads;
import io.byssus.runtime.secrets.AwsIdentity;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** The AWS clients of a store and the threads that call them. All are created on first use. */
final class S3Connection implements AutoCloseable {
  private static final int MAX_CONCURRENT_CALLS = 256;
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  private final Optional<URI> endpoint;
  private final Optional<String> region;
  private final Optional<AwsCredentialsProvider> credentials;
  private final Duration idleTimeout;
  private final ExecutorService threads = Threads.pool("s3-call", MAX_CONCURRENT_CALLS, 0);
  private final AtomicReference<S3Client> client = new AtomicReference<>();
  private final AtomicReference<S3Client> uploadClient = new AtomicReference<>();

  S3Connection(StoreConfig config, Duration idleTimeout) {
    this(
        config.endpoint(),
        config.region(),
        config.credentialsFile().map(CredentialsFile::new),
        idleTimeout);
  }

  /** Without {@code credentials}, it uses the {@link AwsIdentity} of the process. */
  S3Connection(
      Optional<String> endpoint,
      Optional<String> region,
      Optional<AwsCredentialsProvider> credentials,
      Duration idleTimeout) {
    this.endpoint = endpoint.map(URI::create);
    this.region = region;
    this.credentials = credentials;
    this.idleTimeout = idleTimeout;
  }

  /** Prepares a call; {@code failure} converts the cause of a failure to the caller's exception. */
  S3Call newCall(Function<Throwable, IOException> failure) {
    return new S3Call(threads, idleTimeout, failure);
  }

  /**
   * Returns a client that follows redirects, because a backup may be in another region than the
   * store of the cluster that restores it. Use it only within {@link S3Call#run}.
   */
  S3Client client() throws IOException {
    return get(client, true);
  }

  /** A cross-region client sends "Expect: 100-continue" even with an empty put, which can hang. */
  S3Client uploadClient() throws IOException {
    return get(uploadClient, false);
  }

  private synchronized S3Client get(AtomicReference<S3Client> slot, boolean crossRegion)
      throws IOException {
    if (slot.get() == null) {
      slot.set(build(crossRegion));
    }
    S3Client current = slot.get();
    if (current == null || threads.isShutdown()) {
      close();
      throw new IOException("the client is closed");
    }
    return current;
  }

  /** Fails the calls in flight. It is not synchronized, because building a client may block. */
  @Override
  public void close() {
    threads.shutdownNow();
    Optional.ofNullable(client.getAndSet(null)).ifPresent(S3Client::close);
    Optional.ofNullable(uploadClient.getAndSet(null)).ifPresent(S3Client::close);
  }

  private S3Client build(boolean crossRegion) {
    // Many S3-compatible servers reject the SDK's default checksums and chunked encoding.
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClient(S3Call.abortable(httpClient(endpoint)))
            .crossRegionAccessEnabled(crossRegion)
            .defaultsMode(DefaultsMode.STANDARD)
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
    if (endpoint.isPresent()) {
      builder.endpointOverride(endpoint.get()).forcePathStyle(true).region(Region.US_EAST_1);
    }
    region.map(Region::of).ifPresent(builder::region);
    if (credentials.isPresent()) {
      // The files in ~/.aws must not affect a store that has its own credentials.
      builder
          .credentialsProvider(credentials.get())
          .overrideConfiguration(c -> c.defaultProfileFile(ProfileFile.aggregator().build()));
    } else {
      builder.credentialsProvider(new AwsIdentity());
    }
    return builder.build();
  }

  private SdkHttpClient httpClient(Optional<URI> endpoint) {
    boolean useProxy = !endpoint.map(S3Connection::isLoopback).orElse(false);
    return UrlConnectionHttpClient.builder()
        .connectionTimeout(CONNECT_TIMEOUT)
        // S3Call must time out first, or the SDK would retry. This only frees an aborted thread.
        .socketTimeout(idleTimeout.plusSeconds(5))
        .proxyConfiguration(
            proxy ->
                proxy.useSystemPropertyValues(useProxy).useEnvironmentVariablesValues(useProxy))
        .build();
  }

  private static boolean isLoopback(URI endpoint) {
    String host = endpoint.getHost();
    return InetAddresses.isUriInetAddress(host)
        ? InetAddresses.forUriString(host).isLoopbackAddress()
        : host.equals("localhost");
  }
}
