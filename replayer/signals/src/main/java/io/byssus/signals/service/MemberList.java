package io.byssus.signals.service;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.family.ResultAge;
import io.byssus.definitions.family.StoreReads;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorValue;
import io.byssus.model.Limits;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.kv.v1.NamespaceRecord;
import io.byssus.proto.kv.v1.ScanShardRequest;
import io.byssus.proto.kv.v1.ScanShardResponse;
import io.byssus.proto.signals.v1.ListMembersRequest;
import io.byssus.proto.signals.v1.ListMembersResponse;
import io.byssus.proto.signals.v1.Member;
import io.byssus.runtime.access.Caller;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SignalKey;
import io.grpc.Context;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Lists a page of a segment's members, shard by shard. */
final class MemberList {
  private final StoreReads reads;
  private final ListMembersRequest request;
  private final int wanted;
  private final ResultAge age = new ResultAge();
  private final ListMembersResponse.Builder answer = ListMembersResponse.newBuilder();

  MemberList(StoreReads reads, ListMembersRequest request) {
    this.reads = reads;
    this.request = request;
    this.wanted = request.getPageSize() > 0 ? request.getPageSize() : SignalService.MAX_RESULTS;
  }

  /**
   * Permission on a segment covers its members, but not another namespace that has their name.
   *
   * @throws ByssusException PERMISSION_DENIED or NAMESPACE_NOT_FOUND
   */
  static void requireReadable(ClusterImage map, String segment) {
    String name = SegmentSpec.members(segment);
    boolean ofSegment =
        map.namespace(name)
            .filter(entry -> entry.getServedAs().equals(name))
            .filter(entry -> entry.getRules().getName().startsWith(SegmentSpec.MEMBERS_PREFIX))
            .isPresent();
    if (ofSegment) {
      return;
    }
    Permission read = Permission.namespace(Level.READ, name);
    // A segment that is still being built serves no members yet; a new role would not help.
    if (map.namespace(name).isEmpty() && !Caller.current().may(read)) {
      throw map.namespaceNotFound(name);
    }
    Caller.current().require(read);
  }

  /**
   * Replaces the id of the segment's own namespace, which a wait for commits returns, with that of
   * the same generation's members.
   */
  static ListMembersRequest withMembersId(ClusterImage map, ListMembersRequest request) {
    ListMembersRequest.Builder translated = request.toBuilder();
    map.namespace(request.getSegment())
        .filter(own -> own.getRules().getNamespaceId() == request.getOptions().getNamespaceId())
        .flatMap(own -> map.namespace(SegmentSpec.members(request.getSegment())))
        .ifPresent(
            members ->
                translated.getOptionsBuilder().setNamespaceId(members.getRules().getNamespaceId()));
    return translated.build();
  }

  CompletableFuture<ListMembersResponse> run() {
    ByteString token = request.getPageToken();
    if (token.isEmpty()) {
      return shard(0, ByteString.EMPTY, Context.current());
    }
    int shard =
        token.size() < Integer.BYTES ? -1 : token.asReadOnlyByteBuffer().getInt() - firstNumber();
    if (shard < 0 || shard >= reads.shards()) {
      throw ByssusException.invalid(
          "page_token", "is not a next_page_token from an earlier response of this cluster");
    }
    return shard(shard, token.substring(Integer.BYTES), Context.current());
  }

  /**
   * @param token where to go on in the shard; empty: at its beginning
   */
  private CompletableFuture<ListMembersResponse> shard(
      int shard, ByteString token, Context context) {
    ScanShardRequest scan =
        ScanShardRequest.newBuilder()
            .setNamespace(SegmentSpec.members(request.getSegment()))
            .setShard(shard)
            .setLimit(wanted - (long) answer.getMembersCount())
            .setPageToken(token)
            .setOptions(request.getOptions())
            .build();
    Context before = context.attach();
    try {
      return reads.scanShard(scan).thenCompose(pieces -> add(shard, pieces, context));
    } finally {
      context.detach(before);
    }
  }

  private CompletableFuture<ListMembersResponse> add(
      int shard, List<ScanShardResponse> pieces, Context context) {
    ByteString next = ByteString.EMPTY;
    for (ScanShardResponse piece : pieces) {
      next = piece.getNextPageToken();
      piece.getRecordsList().forEach(this::add);
      age.add(piece.getContext());
    }
    age.millis().ifPresentOrElse(answer::setResultAgeMs, answer::clearResultAgeMs);
    age.condition().ifPresent(answer::setResultCondition);
    int place = next.isEmpty() ? shard + 1 : shard;
    if (place == reads.shards()) {
      return CompletableFuture.completedFuture(answer.build());
    }
    if (answer.getMembersCount() < wanted) {
      return shard(place, next, context);
    }
    ByteBuffer number = ByteBuffer.allocate(Integer.BYTES).putInt(0, firstNumber() + place);
    return CompletableFuture.completedFuture(
        answer.setNextPageToken(ByteString.copyFrom(number).concat(next)).build());
  }

  /**
   * The number of shard 0 in tokens. It makes those from before a restore into more shards invalid.
   */
  private int firstNumber() {
    return reads.splitIncarnation() * Limits.MAX_SHARDS;
  }

  private void add(NamespaceRecord record) {
    String user = RowKey.firstColumn(record.getKey().getPartitionKey().toStringUtf8());
    if (ErrorValue.occursIn(record.getRecord().getValue())) {
      age.add(FailedRows.unknownMember(user));
    } else {
      answer.addMembers(member(user, record));
    }
  }

  private Member member(String user, NamespaceRecord record) {
    Map<String, Object> value;
    try {
      value = JsonValues.readObject(record.getRecord().getValue().toByteArray());
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid(
          "segment",
          "does not name a segment; the namespace '%s' has a value that is not a member: %s"
              .formatted(SegmentSpec.members(request.getSegment()), e.getMessage()));
    }
    return Member.newBuilder()
        .setUser(user)
        .setSinceMs(SignalKey.timeMs(String.valueOf(value.get("since"))))
        .setUntilMs(SignalKey.timeMs(String.valueOf(value.get("until"))))
        .build();
  }
}
