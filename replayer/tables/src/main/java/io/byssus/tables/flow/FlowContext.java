package io.byssus.tables.flow;

import com.google.protobuf.ByteString;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.StoredGenerations;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableGeneration;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/** The lookups that resolve a flow, in a replayer or in a dispatcher. The methods may block. */
public sealed interface FlowContext {
  /** The context of a replayer. Its failures are {@code ByssusClientException}s. */
  static FlowContext of(ReplayerContext context, Topics topics) {
    return new OfReplayer(context, context.clusterName(), context.kafka(), topics);
  }

  /** The context of a dispatcher. Its failures are {@link ByssusException}s. */
  static FlowContext of(DispatcherContext context, Topics topics) {
    return new OfDispatcher(context, context.clusterName(), context.kafka(), topics);
  }

  /** The first part of every topic's name. */
  String clusterName();

  /** Creates Kafka clients. */
  KafkaClients kafka();

  /** The cluster's topics. The caller of {@code of} closes them. */
  Topics topics();

  /** Fetches a generation from the control plane, and throws if it was removed. */
  TableGeneration generation(DefinitionName definition, int number);

  /** Reads a record that never changes once it exists; empty if it was not written yet. */
  Optional<byte[]> readImmutable(String namespace, Key key);

  /** Uses the replayer's client. */
  record OfReplayer(ReplayerContext replayer, String clusterName, KafkaClients kafka, Topics topics)
      implements FlowContext {
    private static final ReadOptions LINEARIZABLE =
        ReadOptions.defaults()
            .withConsistency(Consistency.LINEARIZABLE)
            .withDeadline(Duration.ofSeconds(30));

    @Override
    public TableGeneration generation(DefinitionName definition, int number) {
      return TableGeneration.fetch(replayer.client().definitions(), definition, number);
    }

    @Override
    public Optional<byte[]> readImmutable(String namespace, Key key) {
      return replayer.client().namespace(namespace).get(key, LINEARIZABLE).map(StoredRecord::value);
    }
  }

  /** Uses the dispatcher's read path and its client of the control plane. */
  record OfDispatcher(
      DispatcherContext dispatcher, String clusterName, KafkaClients kafka, Topics topics)
      implements FlowContext {

    @Override
    public TableGeneration generation(DefinitionName definition, int number) {
      var request =
          ListStoredDefinitionsRequest.newBuilder()
              .setKind(definition.kind())
              .setName(definition.name());
      return StoredGenerations.page(dispatcher.controlPlane(), request.build())
          .getDefinitionsList()
          .stream()
          .flatMap(stored -> stored.getGenerationsList().stream())
          .filter(generation -> generation.getNumber() == number)
          .findFirst()
          .map(generation -> TableGeneration.of(definition, generation))
          .orElseThrow(
              () ->
                  new ByssusException(
                      ErrorCode.DEFINITION_NOT_FOUND,
                      "generation %d of %s was removed; try again".formatted(number, definition)));
    }

    @Override
    public Optional<byte[]> readImmutable(String namespace, Key key) {
      return read(namespace, key, io.byssus.proto.kv.v1.Consistency.EVENTUAL)
          .or(() -> read(namespace, key, io.byssus.proto.kv.v1.Consistency.LINEARIZABLE));
    }

    private Optional<byte[]> read(
        String namespace, Key key, io.byssus.proto.kv.v1.Consistency level) {
      var request = GetRequest.newBuilder().setNamespace(namespace);
      request
          .getKeyBuilder()
          .setPartitionKey(ByteString.copyFrom(key.partitionKey()))
          .setSortKey(ByteString.copyFrom(key.sortKey()));
      request.getOptionsBuilder().setConsistency(level);
      try {
        return Optional.of(dispatcher.reads().get(request.build()).join())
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
    }
  }
}
