package io.byssus.server.restore;

import io.byssus.client.ByssusClient;
import io.byssus.client.ByssusClientBuilder;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Condition;
import io.byssus.client.Criticality;
import io.byssus.client.Key;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.OperationOptions;
import io.byssus.client.StreamedWriter;
import io.byssus.client.WriteResult;
import io.byssus.client.WriterOptions;
import io.byssus.client.admin.ConflictRule;
import io.byssus.client.admin.NamespaceDescription;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.admin.v1.NodeRole;
import io.byssus.proto.internal.v1.Node;
import io.byssus.storage.RecordKey;
import io.byssus.storage.Shard;
import io.byssus.storage.ShardScan;
import io.byssus.storage.StoredRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes the source namespace's records into the new namespace, one bounded batch at a time. Every
 * write can be repeated, by a retry or by a restarted restore, without changing the result.
 */
final class RestoreWriter implements AutoCloseable {
  private static final int MAX_BATCH_RECORDS = 8_192;
  private static final long MAX_BATCH_BYTES = 4L << 20;
  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(5);
  private static final WriterOptions WRITER =
      WriterOptions.defaults().withCriticality(Criticality.SHEDDABLE);

  private final RestoreRequest request;
  private final Supplier<ClusterImage> map;
  private final Optional<Path> tls;
  private final Clock clock;
  private final RestoreProgress progress;

  private Set<String> dispatchers = Set.of();
  private ByssusClient client;
  private StreamedWriter writer;

  /** The settings of the new namespace; null if it must be checked before the next write. */
  private NamespaceSettings settings;

  private record Row(RecordKey key, StoredRecord record) {}

  RestoreWriter(
      RestoreRequest request,
      Supplier<ClusterImage> map,
      Optional<Path> tls,
      Clock clock,
      RestoreProgress progress) {
    this.request = request;
    this.map = map;
    this.tls = tls;
    this.clock = clock;
    this.progress = progress;
  }

  /**
   * Checks that the new namespace still exists.
   *
   * @throws ByssusException NAMESPACE_CHANGED if it was deleted
   */
  void checkNamespace() throws InterruptedException {
    settings = progress.retry("checking namespace '" + request.into() + "'", this::describe);
  }

  /** Writes the unexpired records of a shard's copy, and waits for their acknowledgements. */
  void write(int shard, Shard copy) throws InterruptedException {
    String action = "writing the records of shard " + shard;
    try (ShardScan scan = copy.scanNamespace(request.namespaceId(), Optional.empty())) {
      while (!scan.isEnd()) {
        List<Row> batch = read(scan);
        progress.retry(action, () -> send(batch));
      }
    }
  }

  private static List<Row> read(ShardScan scan) {
    List<Row> batch = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < MAX_BATCH_RECORDS && bytes < MAX_BATCH_BYTES && !scan.isEnd(); i++) {
      if (scan.isRecord()) {
        Row row = new Row(scan.key(), scan.record());
        batch.add(row);
        bytes += row.key.partitionKey().size() + row.key.sortKey().size();
        bytes += row.record.value().size();
      }
      scan.next();
    }
    return batch;
  }

  /** Sends a batch. If writes fail, only those remain in it, and the first failure is thrown. */
  private Void send(List<Row> batch) throws IOException {
    if (settings == null) {
      settings = describe();
    }
    // The copy's clock stopped at its last record, which may be long before the restored time.
    long now = Math.max(clock.millis(), request.at().map(Instant::toEpochMilli).orElse(0L));
    batch.removeIf(row -> row.record.expiresMillis() != 0 && row.record.expiresMillis() <= now);
    List<CompletableFuture<WriteResult>> results = batch.stream().map(this::put).toList();
    writer.flush();

    List<Row> failed = new ArrayList<>();
    ByssusClientException failure = null;
    for (int i = 0; i < batch.size(); i++) {
      try {
        // If a condition was not met, an earlier attempt has written the record.
        results.get(i).join();
      } catch (CompletionException e) {
        failure = failure == null ? (ByssusClientException) e.getCause() : failure;
        failed.add(batch.get(i));
      }
    }
    progress.restored(batch.size() - failed.size());
    batch.clear();
    batch.addAll(failed);
    if (failure != null) {
      settings = null;
      throw failure;
    }
    return null;
  }

  private CompletableFuture<WriteResult> put(Row row) {
    long expires = row.record.expiresMillis();
    OperationOptions options =
        expires == 0
            ? OperationOptions.defaults().withoutExpiry()
            : OperationOptions.defaults().withExpiry(Instant.ofEpochMilli(expires));
    if (settings.conflictRule() == ConflictRule.VERSION) {
      options = options.withVersion(row.record.version());
    } else if (settings.maxVersions() > 1) {
      // Otherwise a repeated write would add a second version of the record.
      options = options.withCondition(Condition.absent());
    }
    Key key = Key.of(row.key.partitionKey().toByteArray(), row.key.sortKey().toByteArray());
    return writer.put(key, row.record.value().toByteArray(), options);
  }

  /** Asks the control plane, because this server's map may not have the new namespace yet. */
  private NamespaceSettings describe() throws IOException {
    connect();
    NamespaceDescription namespace;
    try {
      namespace = client.admin().withDeadline(ADMIN_TIMEOUT).describeNamespace(request.into());
    } catch (NamespaceNotFoundException e) {
      throw deleted(e);
    }
    if (namespace.id() != request.intoId()) {
      throw deleted(null);
    }
    return namespace.settings();
  }

  private ByssusException deleted(Throwable cause) {
    return new ByssusException(
        ErrorCode.NAMESPACE_CHANGED,
        "namespace '%s' (id %d) was deleted during the restore; start another restore"
            .formatted(request.into(), request.intoId()),
        cause);
  }

  /** Opens a client, or replaces it if the dispatchers have changed. */
  private void connect() throws IOException {
    Set<String> current =
        map.get().nodes().stream()
            .filter(node -> node.getRole() == NodeRole.DISPATCHER)
            .map(Node::getAddress)
            .collect(Collectors.toUnmodifiableSet());
    if (current.isEmpty()) {
      throw new IOException("the cluster has no dispatcher");
    }
    if (!current.equals(dispatchers)) {
      ByssusClient next = open(current);
      close();
      client = next;
      writer = client.namespace(request.into()).writer(WRITER, request.intoId());
      dispatchers = current;
    }
  }

  private ByssusClient open(Set<String> endpoints) throws IOException {
    ByssusClientBuilder builder =
        ByssusClient.builder()
            .callerName("byssus-restore")
            .endpoints(endpoints)
            .closeTimeout(Duration.ZERO)
            .userAgent("byssus-restore");
    tls.ifPresent(builder::tls);
    try {
      return builder.build();
    } catch (IllegalArgumentException e) {
      // The certificates may be in the middle of a replacement, so the caller retries.
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Abandons the writes in flight. */
  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
