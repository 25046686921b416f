package io.byssus.snapshots;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Reads objects that other programs have written to S3. Unlike an {@link ObjectStore}, it accepts
 * any key, and detects that an object was overwritten. It connects on first use. Thread-safe.
 */
public final class S3Reader implements AutoCloseable {
  private static final int MAX_ATTEMPTS = 5;
  private static final int PAGE_KEYS = 1_000;

  /** The ETag differs, or the object has become shorter. */
  private static final Set<Integer> CHANGED_STATUSES = Set.of(412, 416);

  private final S3Connection connection;
  private final SettingNames settings;

  /** The names of the settings that error messages advise to check. */
  public record SettingNames(String url, String endpoint, String region) {}

  /**
   * A listed object.
   *
   * @param size in bytes, or {@link ObjectStore#ARCHIVED}
   */
  public record Entry(String key, long size, String etag) {}

  /** Uses the endpoint, region and credentials of {@code config}, but not its URL. */
  public S3Reader(StoreConfig config, SettingNames settings) {
    this.connection = new S3Connection(config, S3Store.IDLE_TIMEOUT);
    this.settings = settings;
  }

  /**
   * Creates a reader.
   *
   * @param endpoint empty for Amazon S3
   * @param credentials empty for those of the process
   */
  public S3Reader(
      Optional<String> endpoint,
      String region,
      Optional<AwsCredentialsProvider> credentials,
      SettingNames settings) {
    this.connection =
        new S3Connection(endpoint, Optional.of(region), credentials, S3Store.IDLE_TIMEOUT);
    this.settings = settings;
  }

  /** Lists the first {@code limit} objects whose keys begin with a prefix. */
  public List<Entry> list(String bucket, String prefix, int limit) throws IOException {
    S3Store store = store(bucket);
    List<Entry> entries = new ArrayList<>();
    String token = null;
    do {
      ListObjectsV2Request request =
          ListObjectsV2Request.builder()
              .bucket(bucket)
              .prefix(prefix)
              .maxKeys(Math.min(PAGE_KEYS, limit - entries.size()))
              .continuationToken(token)
              .build();
      ListObjectsV2Response page =
          retry(store, () -> store.newCall("list '" + prefix + "'").run(() -> store.page(request)));
      for (S3Object object : page.contents()) {
        long size = S3Store.isArchived(object) ? ObjectStore.ARCHIVED : object.size();
        entries.add(new Entry(object.key(), size, object.eTag()));
      }
      token = page.isTruncated() ? page.nextContinuationToken() : null;
    } while (token != null && entries.size() < limit);
    return entries;
  }

  /** Whether a call has failed because the credentials do not permit it. */
  public static boolean isDenied(IOException failure) {
    return failure.getCause() instanceof S3Exception response && response.statusCode() == 403;
  }

  /**
   * Reads a range of at least one byte within a listed object.
   *
   * @throws NoSuchFileException if the object was deleted or overwritten since it was listed
   */
  public byte[] read(String bucket, Entry object, long offset, int length) throws IOException {
    GetObjectRequest request =
        GetObjectRequest.builder()
            .bucket(bucket)
            .key(object.key())
            .ifMatch(object.etag())
            .range("bytes=" + offset + "-" + (offset + length - 1))
            .build();
    S3Store store = store(bucket);
    Optional<byte[]> range =
        retry(
            store,
            () -> {
              S3Call call = store.newCall("read " + object.key());
              return call.run(download(call, request, length));
            });
    return range.orElseThrow(
        () ->
            new NoSuchFileException(
                store.url() + "/" + object.key(),
                null,
                "it was deleted or overwritten after it was listed"));
  }

  private Callable<Optional<byte[]>> download(S3Call call, GetObjectRequest request, int length) {
    return () -> {
      try (InputStream body = call.watch(connection.client().getObject(request))) {
        byte[] bytes = body.readNBytes(length);
        if (bytes.length < length || body.read() >= 0) {
          throw new EOFException("the response does not have the " + length + " requested bytes");
        }
        return Optional.of(bytes);
      } catch (S3Exception e) {
        if (e instanceof NoSuchKeyException || CHANGED_STATUSES.contains(e.statusCode())) {
          return Optional.empty();
        }
        throw e;
      }
    };
  }

  private S3Store store(String bucket) {
    return new S3Store(new StoreUrl.Bucket(bucket, ""), connection, settings);
  }

  /** The SDK does not repeat a request whose response breaks off. */
  private static <T> T retry(S3Store store, RetryingStore.Call<T> call) throws IOException {
    return RetryingStore.limited(store, MAX_ATTEMPTS).retry(call);
  }

  @Override
  public void close() {
    connection.close();
  }
}
