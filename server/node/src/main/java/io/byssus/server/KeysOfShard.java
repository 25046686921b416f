package io.byssus.server;

import com.google.protobuf.ByteString;
import io.byssus.proto.internal.v1.ShardKeyResults;
import io.byssus.proto.internal.v1.ShardKeys;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.proto.kv.v1.Absent;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KeyError;
import io.byssus.proto.kv.v1.KeyResult;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.storage.Shard;
import io.byssus.storage.StoredRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The records of one shard that a multi-get reads. */
record KeysOfShard(int namespaceId, ShardKeys asked)
    implements MultiRead.OfShard<KeyResult, ShardKeyResults> {
  @Override
  public ShardView view() {
    return asked.getView();
  }

  @Override
  public int size() {
    return asked.getKeysCount();
  }

  @Override
  public KeyResult read(Shard shard, int index, IntPredicate room) {
    Key key = asked.getKeys(index);
    Optional<StoredRecord> found = shard.get(namespaceId, key.getPartitionKey(), key.getSortKey());
    if (found.isEmpty()) {
      return KeyResult.newBuilder().setAbsent(Absent.getDefaultInstance()).build();
    }
    return room.test(found.get().value().size())
        ? KeyResult.newBuilder().setRecord(RecordReads.encode(found.get())).build()
        : failed(MultiRead.full());
  }

  @Override
  public Optional<Key> absent(int index, KeyResult result) {
    return result.hasAbsent() ? Optional.of(asked.getKeys(index)) : Optional.empty();
  }

  @Override
  public KeyResult failed(KeyError error) {
    return KeyResult.newBuilder().setError(error).build();
  }

  @Override
  public ShardKeyResults results(List<KeyResult> results, Optional<ReadContext> context) {
    ShardKeyResults.Builder whole = ShardKeyResults.newBuilder().addAllResults(results);
    context.ifPresent(whole::setContext);
    return whole.build();
  }

  @Override
  public Stream<ByteString> values(KeyResult result) {
    return Stream.of(result.getRecord().getValue());
  }
}
