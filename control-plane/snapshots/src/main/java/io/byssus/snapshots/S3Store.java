package io.byssus.snapshots;

import com.google.common.base.Throwables;
import com.google.common.io.ByteSource;
import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import io.byssus.runtime.config.DataSize;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.OptionalObjectAttributes;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * An object store in an S3 bucket. It uses only requests that all S3-compatible servers implement:
 * single-part puts with {@code Content-MD5}, gets, listings and single deletes.
 */
final class S3Store implements ObjectStore {
  /** A call fails after this time without progress. */
  static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  /** S3's limit for a single-part put. RocksDB's files are far smaller. */
  static final DataSize MAX_OBJECT_SIZE = DataSize.ofGib(5);

  private final StoreUrl.Bucket bucket;
  private final S3Connection connection;
  private final S3Reader.SettingNames settings;

  S3Store(StoreUrl.Bucket bucket, StoreConfig config, Duration idleTimeout) {
    this(
        bucket,
        new S3Connection(config, idleTimeout),
        new S3Reader.SettingNames("store.url", "store.endpoint", "store.region"));
  }

  S3Store(StoreUrl.Bucket bucket, S3Connection connection, S3Reader.SettingNames settings) {
    this.bucket = bucket;
    this.connection = connection;
    this.settings = settings;
  }

  @Override
  public String url() {
    return bucket.toString();
  }

  @Override
  public void put(String key, Path file) throws IOException {
    upload(key, MoreFiles.asByteSource(file));
  }

  @Override
  public void put(String key, byte[] content) throws IOException {
    upload(key, ByteSource.wrap(content));
  }

  @Override
  public InputStream get(String key) throws IOException {
    String object = bucket.prefix() + ObjectKeys.requireKey(key);
    S3Call call = newCall("read " + key);
    Optional<InputStream> download =
        call.run(
            () -> {
              try {
                var body = connection.client().getObject(r -> r.bucket(bucket.name()).key(object));
                return Optional.of(new S3Download(call, body));
              } catch (NoSuchKeyException e) {
                return Optional.empty();
              }
            });
    return download.orElseThrow(() -> new NoSuchFileException(url() + "/" + key));
  }

  @Override
  public SortedMap<String, Long> list(String folder) throws IOException {
    String prefix = bucket.prefix() + ObjectKeys.requireFolder(folder);
    SortedMap<String, Long> sizes = new TreeMap<>();
    forEachPage(
        "list " + folder,
        ListObjectsV2Request.builder().prefix(prefix),
        page -> {
          for (S3Object object : page.contents()) {
            sizes.put(
                object.key().substring(prefix.length()),
                isArchived(object) ? ARCHIVED : object.size());
          }
        });
    // Such as the empty objects that other tools create to represent folders.
    sizes.keySet().removeIf(key -> !ObjectKeys.isValid(key));
    return sizes;
  }

  @Override
  public SortedSet<String> folders() throws IOException {
    SortedSet<String> folders = new TreeSet<>();
    forEachPage(
        "list its folders",
        ListObjectsV2Request.builder().prefix(bucket.prefix()).delimiter("/"),
        page -> {
          for (CommonPrefix folder : page.commonPrefixes()) {
            String name = folder.prefix();
            folders.add(name.substring(bucket.prefix().length(), name.length() - 1));
          }
        });
    folders.removeIf(name -> !ObjectKeys.isValid(name));
    return folders;
  }

  @Override
  public void delete(String key) throws IOException {
    String object = bucket.prefix() + ObjectKeys.requireKey(key);
    newCall("delete " + key)
        .run(
            () -> {
              try {
                return connection.client().deleteObject(r -> r.bucket(bucket.name()).key(object));
              } catch (NoSuchKeyException e) {
                // Amazon S3 reports success instead, but other servers do not.
                return null;
              }
            });
  }

  @Override
  public void close() {
    connection.close();
  }

  private void upload(String key, ByteSource content) throws IOException {
    String object = bucket.prefix() + ObjectKeys.requireKey(key);
    long size = content.size();
    if (size > MAX_OBJECT_SIZE.bytes()) {
      throw new IOException(
          "cannot write %s to store %s: it has %d bytes, and an S3 object may have at most %s; use a directory store for files of this size"
              .formatted(key, url(), size, MAX_OBJECT_SIZE));
    }
    S3Call call = newCall("write " + key);
    call.run(
        () -> {
          // The SDK opens the content for the signature and for each attempt.
          try (Closer streams = Closer.create()) {
            ContentStreamProvider body = () -> streams.register(call.watch(open(content)));
            MessageDigest md5 = MessageDigest.getInstance("MD5");
            new DigestInputStream(body.newStream(), md5)
                .transferTo(OutputStream.nullOutputStream());
            String checksum = Base64.getEncoder().encodeToString(md5.digest());
            return connection
                .uploadClient()
                .putObject(
                    r -> r.bucket(bucket.name()).key(object).contentMD5(checksum),
                    RequestBody.fromContentProvider(body, size, "application/octet-stream"));
          } catch (SdkClientException e) {
            // A server that rejects a large put closes the connection before its response can be
            // read. A listing reveals a missing bucket or wrong credentials.
            connection.uploadClient().listObjectsV2(r -> r.bucket(bucket.name()).prefix(object));
            throw e;
          }
        });
  }

  private static InputStream open(ByteSource content) {
    try {
      return content.openBufferedStream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Each page is a call of its own, so the timeout does not limit the size of a listing. */
  private void forEachPage(
      String action, ListObjectsV2Request.Builder request, Consumer<ListObjectsV2Response> consumer)
      throws IOException {
    String token = null;
    do {
      ListObjectsV2Request next = request.bucket(bucket.name()).continuationToken(token).build();
      ListObjectsV2Response page = newCall(action).run(() -> page(next));
      consumer.accept(page);
      token = page.isTruncated() ? page.nextContinuationToken() : null;
    } while (token != null);
  }

  /** A partial listing must not pass for a complete one, because objects would seem missing. */
  ListObjectsV2Response page(ListObjectsV2Request request) throws IOException {
    ListObjectsV2Response page = connection.client().listObjectsV2(request);
    if (page.contents().stream().anyMatch(S3Store::isArchived)) {
      // Requested only now, because a server without archives may reject the header.
      page =
          connection
              .client()
              .listObjectsV2(
                  request.toBuilder()
                      .optionalObjectAttributes(OptionalObjectAttributes.RESTORE_STATUS)
                      .build());
    }
    if (page.isTruncated() == null
        || (page.isTruncated() && page.nextContinuationToken() == null)) {
      throw new IOException("the response is not a valid S3 listing; check " + settings.endpoint());
    }
    return page;
  }

  /** A restored object keeps its storage class, and is readable until its copy expires. */
  static boolean isArchived(S3Object object) {
    return (object.storageClass() == ObjectStorageClass.GLACIER
            || object.storageClass() == ObjectStorageClass.DEEP_ARCHIVE)
        && (object.restoreStatus() == null || object.restoreStatus().restoreExpiryDate() == null);
  }

  S3Call newCall(String action) {
    return connection.newCall(cause -> StoreFailure.of(url(), action, reason(cause), cause));
  }

  private String reason(Throwable failure) {
    if (!(failure instanceof S3Exception response)) {
      Throwable root = Throwables.getRootCause(failure);
      return failure.getMessage() == null ? root.toString() : failure.getMessage();
    }
    // A response may lack an error document, so the status decides.
    String code = response.awsErrorDetails().errorCode();
    String status = "HTTP " + response.statusCode() + (code == null ? "" : " " + code);
    if (response instanceof InvalidObjectStateException) {
      return "the object is archived (%s)".formatted(status);
    }
    return switch (response.statusCode()) {
      case 404 ->
          "bucket %s does not exist (%s); create it, or check %s and %s"
              .formatted(bucket.name(), status, settings.url(), settings.endpoint());
      case 401, 403 ->
          "access is denied (%s); check the credentials, their permissions and this host's clock"
              .formatted(status);
      case 301, 307 ->
          "the bucket is elsewhere (%s); check %s".formatted(status, settings.region());
      default -> {
        String message = response.awsErrorDetails().errorMessage();
        yield message == null ? status : message + " (" + status + ")";
      }
    };
  }
}
