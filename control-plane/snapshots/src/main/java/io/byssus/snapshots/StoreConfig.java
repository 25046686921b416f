package io.byssus.snapshots;

import io.byssus.model.ByssusException;
import io.byssus.runtime.config.DataSize;
import io.byssus.runtime.config.Section;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The settings of an object store. A directory store ignores the endpoint, region and credentials.
 *
 * @param url {@code file:/DIRECTORY} or {@code s3://BUCKET/PREFIX}; it is normalised, so different
 *     spellings of one URL are equal
 * @param endpoint the URL of an S3-compatible server; empty for Amazon S3
 * @param region the bucket's region
 * @param credentialsFile a file in the AWS shared-credentials format; empty for the AWS SDK's
 *     default credentials chain
 * @param bytesPerSecond the limit that a process applies to its uploads and verifications
 */
public record StoreConfig(
    String url,
    Optional<String> endpoint,
    Optional<String> region,
    Optional<Path> credentialsFile,
    long bytesPerSecond) {
  private static final DataSize DEFAULT_RATE = DataSize.ofMib(64);
  private static final Pattern REGION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]{0,62}");

  // The messages do not repeat a URL, because it may contain a password.
  private static final String URL_FORM =
      "a URL of the form file:/ABSOLUTE/DIRECTORY or s3://BUCKET/PREFIX";
  private static final String ENDPOINT_FORM =
      "a URL of the form https://HOST:PORT or http://HOST:PORT, without credentials";
  private static final String REGION_FORM = "a region name such as eu-west-1";

  /**
   * Normalises the URL.
   *
   * @throws ByssusException INVALID_REQUEST if a setting is malformed
   */
  public StoreConfig {
    url =
        StoreUrl.parse(url)
            .orElseThrow(() -> ByssusException.invalid("store", "must be " + URL_FORM))
            .toString();
    if (!endpoint.map(StoreConfig::isEndpoint).orElse(true)) {
      throw ByssusException.invalid("endpoint", "must be " + ENDPOINT_FORM);
    }
    if (!region.map(REGION.asMatchPredicate()::test).orElse(true)) {
      throw ByssusException.invalid("region", "must be " + REGION_FORM);
    }
    if (bytesPerSecond < 1) {
      throw ByssusException.invalid(
          "rate", "must be at least 1 byte per second, got " + bytesPerSecond);
    }
  }

  /**
   * Returns the default settings for a URL.
   *
   * @throws ByssusException INVALID_REQUEST if the URL is malformed
   */
  public static StoreConfig of(String url) {
    return new StoreConfig(
        url, Optional.empty(), Optional.empty(), Optional.empty(), DEFAULT_RATE.bytes());
  }

  /** Reads the optional section {@code store}. */
  public static Optional<StoreConfig> read(Section file) {
    return file.optionalSection("store", StoreConfig::readSettings);
  }

  /**
   * Returns these settings for another URL.
   *
   * @throws ByssusException INVALID_REQUEST if the URL is malformed
   */
  public StoreConfig withUrl(String url) {
    return new StoreConfig(url, endpoint, region, credentialsFile, bytesPerSecond);
  }

  /** The store's root, if it is a directory. */
  public Optional<Path> directory() {
    return StoreUrl.parse(url).orElseThrow() instanceof StoreUrl.Directory directory
        ? Optional.of(directory.root())
        : Optional.empty();
  }

  /** Returns the store without accessing it; an unavailable store fails its first call. */
  public ObjectStore open() {
    StoreUrl parsed = StoreUrl.parse(url).orElseThrow();
    return parsed instanceof StoreUrl.Bucket bucket
        ? new S3Store(bucket, this, S3Store.IDLE_TIMEOUT)
        : new DirectoryStore((StoreUrl.Directory) parsed);
  }

  private static StoreConfig readSettings(Section store) {
    store.about(
        "the object store for snapshots and backups, which must be the same for all servers and"
            + " control-plane members; without it, nothing is backed up and the log is never"
            + " trimmed");
    String url =
        store
            .string("url")
            .about(
                "an existing S3 bucket, or an existing directory that all servers and control-plane"
                    + " members share")
            .check(text -> StoreUrl.parse(text).isPresent(), URL_FORM)
            .required();
    Optional<String> endpoint =
        store
            .string("endpoint")
            .about("the address of an S3-compatible server, by default Amazon S3")
            .check(StoreConfig::isEndpoint, ENDPOINT_FORM)
            .optional();
    Optional<String> region =
        store
            .string("region")
            .about(
                "the bucket's region, by default us-east-1 if endpoint is set, and otherwise the"
                    + " AWS SDK's default region")
            .check(REGION.asMatchPredicate(), REGION_FORM)
            .optional();
    Optional<Path> credentialsFile =
        store
            .path("credentials-file")
            .about(
                "an AWS shared-credentials file with the access keys in its [default] profile;"
                    + " changes apply without a restart; if unset, the AWS SDK's default"
                    + " credentials chain is used")
            .optional();
    DataSize rate =
        store
            .size("rate", DataSize.ofKib(1), DataSize.ofGib(64))
            .about(
                "the bytes per second that this process may upload or verify; snapshot downloads"
                    + " for new replicas are unlimited")
            .orElse(DEFAULT_RATE);
    if (StoreUrl.parse(url).orElse(null) instanceof StoreUrl.Directory) {
      String onlyS3 = "applies only to an s3:// URL, but url is a directory; remove this setting";
      endpoint.ifPresent(set -> store.problem("endpoint", onlyS3));
      region.ifPresent(set -> store.problem("region", onlyS3));
      credentialsFile.ifPresent(set -> store.problem("credentials-file", onlyS3));
    }
    return new StoreConfig(url, endpoint, region, credentialsFile, rate.bytes());
  }

  private static boolean isEndpoint(String text) {
    try {
      URI uri = new URI(text);
      return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getPort() <= 65_535
          && uri.getRawUserInfo() == null
          && uri.getRawQuery() == null
          && uri.getRawFragment() == null;
    } catch (URISyntaxException e) {
      return false;
    }
  }
}
