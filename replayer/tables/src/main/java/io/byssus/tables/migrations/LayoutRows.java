package io.byssus.tables.migrations;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClient;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.definitions.family.StoreReads;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** Reads the row in which releases 3 to 5 stored the layout of a view. */
public interface LayoutRows {
  Key KEY = Key.of("layout", "joins");

  /** Blocks. Returns empty if the row or the namespace of the view's rows does not exist. */
  Optional<byte[]> read(String namespace);

  /** Reads in a replayer. */
  static LayoutRows of(ByssusClient client) {
    return namespace -> {
      ReadOptions options =
          ReadOptions.defaults()
              .withConsistency(Consistency.LINEARIZABLE)
              .withDeadline(Duration.ofSeconds(30));
      try {
        return client.namespace(namespace).get(KEY, options).map(StoredRecord::value);
      } catch (NamespaceNotFoundException e) {
        return Optional.empty();
      }
    };
  }

  /** Reads in a dispatcher. */
  static LayoutRows of(StoreReads reads) {
    return namespace -> {
      var request = GetRequest.newBuilder().setNamespace(namespace);
      request
          .getKeyBuilder()
          .setPartitionKey(ByteString.copyFrom(KEY.partitionKey()))
          .setSortKey(ByteString.copyFrom(KEY.sortKey()));
      request.getOptionsBuilder().setConsistency(io.byssus.proto.kv.v1.Consistency.LINEARIZABLE);
      try {
        return Optional.of(reads.get(request.build()).join())
            .filter(GetResponse::hasRecord)
            .map(found -> found.getRecord().getValue().toByteArray());
      } catch (CompletionException | ByssusException e) {
        ByssusException failure =
            GrpcErrors.fromGrpc(
                e instanceof CompletionException ? e.getCause() : e, ErrorCode.INTERNAL_FAULT);
        if (failure.code() == ErrorCode.NAMESPACE_NOT_FOUND) {
          return Optional.empty();
        }
        throw failure;
      }
    };
  }
}
