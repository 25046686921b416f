package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.Limits;
import io.byssus.model.Stamps;
import io.byssus.proto.internal.v1.AwaitAppliedRequest;
import io.byssus.proto.internal.v1.AwaitAppliedResponse;
import io.byssus.proto.internal.v1.NamespaceSize;
import io.byssus.proto.internal.v1.NamespaceSizesRequest;
import io.byssus.proto.internal.v1.NamespaceSizesResponse;
import io.byssus.proto.internal.v1.ShardGetRequest;
import io.byssus.proto.internal.v1.ShardListVersionsRequest;
import io.byssus.proto.internal.v1.ShardListVersionsResponse;
import io.byssus.proto.internal.v1.WriteOutcome;
import io.byssus.proto.kv.v1.Deleted;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.Record;
import io.byssus.proto.kv.v1.RecordVersion;
import io.byssus.proto.kv.v1.WriterStamp;
import io.byssus.storage.MemoryRead;
import io.byssus.storage.Shard;
import io.byssus.storage.SizeEstimate;
import io.byssus.storage.StoredRecord;
import io.byssus.storage.StoredVersion;
import io.byssus.storage.VersionList;
import io.byssus.storage.VersionRange;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Reads from shards what calls ask for, and puts it into answers. */
final class RecordReads {
  /** Leaves room in a message for one more outcome, and for what stands around each. */
  private static final int OUTCOMES_BYTES = Limits.MAX_GRPC_MESSAGE_BYTES - (64 << 10);

  private RecordReads() {}

  static GetResponse get(ReadableReplica readable, ShardGetRequest request) {
    Key key = request.getKey();
    Shard shard = readable.shard();
    ReadableReplica.Held held = readable.held();
    int namespaceId = request.getNamespaceId();
    ByteString partitionKey = key.getPartitionKey();
    Optional<StoredRecord> found =
        request.getAtVersion() == 0
            ? shard.get(namespaceId, partitionKey, key.getSortKey())
            : shard.get(namespaceId, partitionKey, key.getSortKey(), request.getAtVersion());
    return answer(held, request, found);
  }

  /** The same without reading from disk; empty where that does not do. */
  static Optional<GetResponse> getFromMemory(ReadableReplica readable, ShardGetRequest request) {
    if (request.getAtVersion() != 0) {
      return Optional.empty();
    }
    Key key = request.getKey();
    Shard shard = readable.shard();
    ReadableReplica.Held held = readable.held();
    MemoryRead read =
        shard.getFromMemory(request.getNamespaceId(), key.getPartitionKey(), key.getSortKey());
    return read.known() ? Optional.of(answer(held, request, read.record())) : Optional.empty();
  }

  private static GetResponse answer(
      ReadableReplica.Held held, ShardGetRequest request, Optional<StoredRecord> found) {
    int namespaceId = request.getNamespaceId();
    ReadContext context = held.context(namespaceId, () -> found.stream().map(StoredRecord::value));
    if (found.isEmpty()) {
      context = held.results().markAbsent(context, namespaceId, request.getKey());
    }
    GetResponse.Builder answer = GetResponse.newBuilder();
    found.ifPresent(record -> answer.setRecord(encode(record)));
    return answer.setContext(context).build();
  }

  static Record encode(StoredRecord record) {
    return Record.newBuilder()
        .setValue(record.value())
        .setVersion(record.version())
        .setExpiresMs(record.expiresMillis())
        .build();
  }

  static ShardListVersionsResponse versions(
      ReadableReplica readable, ShardListVersionsRequest request) {
    Shard shard = readable.shard();
    ReadableReplica.Held held = readable.held();
    VersionList list =
        shard.listVersions(
            request.getNamespaceId(),
            request.getKey().getPartitionKey(),
            request.getKey().getSortKey(),
            new VersionRange(
                request.getFromVersion(),
                request.getToVersion(),
                request.getOldestFirst(),
                request.getLimit(),
                Limits.MAX_RESPONSE_BYTES));
    ShardListVersionsResponse.Builder answer =
        ShardListVersionsResponse.newBuilder()
            .setEnd(list.end())
            .setContext(
                held.context(
                    request.getNamespaceId(),
                    () ->
                        list.versions().stream()
                            .filter(one -> !one.deleted())
                            .map(StoredVersion::value)));
    list.versions().forEach(version -> answer.addVersions(encode(version)));
    return answer.build();
  }

  private static RecordVersion encode(StoredVersion version) {
    RecordVersion.Builder encoded =
        RecordVersion.newBuilder()
            .setVersion(version.version())
            .setExpiresMs(version.expiresMillis());
    return version.deleted()
        ? encoded.setDeleted(Deleted.getDefaultInstance()).build()
        : encoded.setValue(version.value()).build();
  }

  /**
   * The outcomes of the first writes, as many as fit into a message; each holds up to 1,000 sums.
   *
   * @param split whether a writer may have reused sequences; see decision 0064
   */
  static AwaitAppliedResponse outcomes(Shard shard, AwaitAppliedRequest request, boolean split) {
    AwaitAppliedResponse.Builder answer =
        AwaitAppliedResponse.newBuilder().setAppliedPosition(shard.appliedPosition());
    int bytes = 0;
    for (WriterStamp stamp : request.getStampsList()) {
      WriteOutcome outcome = shard.outcome(Stamps.toLog(stamp));
      if (split && !shard.keepsOutcome(Stamps.toLog(stamp))) {
        outcome = outcome.toBuilder().setAmbiguous(true).build();
      }
      answer.addOutcomes(outcome);
      bytes += outcome.getSerializedSize();
      if (bytes >= OUTCOMES_BYTES) {
        break;
      }
    }
    return answer.build();
  }

  static NamespaceSizesResponse sizes(ReplicaHost host, NamespaceSizesRequest request) {
    Set<Integer> asked = new HashSet<>(request.getShardsList());
    NamespaceSizesResponse.Builder answer = NamespaceSizesResponse.newBuilder();
    for (Replica replica : host.replicas()) {
      Optional<Shard> shard = replica.shardIfOpen();
      if (asked.contains(replica.shard())
          && shard.isPresent()
          && replica.hasCaughtUp()
          && replica.haltReason().isEmpty()) {
        size(shard.get(), request)
            .ifPresent(
                size ->
                    answer.addSizes(
                        NamespaceSize.newBuilder()
                            .setShard(replica.shard())
                            .setRecordsEstimate(size.records())
                            .setDiskBytes(size.bytes())));
      }
    }
    return answer.build();
  }

  private static Optional<SizeEstimate> size(Shard shard, NamespaceSizesRequest request) {
    try {
      if (request.getReclaim()) {
        shard.space().reclaim(request.getNamespaceId());
      }
      return Optional.of(shard.space().namespaceSize(request.getNamespaceId()));
    } catch (ByssusException e) {
      // Closed this moment: it is not held any more.
      return Optional.empty();
    }
  }
}
