package io.byssus.systemtests.answers;

import static io.byssus.model.ResultConditions.MAX_USUAL_AGE_MILLIS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.model.ResultConditions;
import io.byssus.proto.changes.v1.AwaitCommitRequest;
import io.byssus.proto.changes.v1.AwaitCommitResponse;
import io.byssus.proto.changes.v1.ChangeServiceGrpc;
import io.byssus.proto.kv.v1.Consistency;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.KeyResult;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResultCondition;
import io.byssus.proto.signals.v1.GetValuesRequest;
import io.byssus.proto.signals.v1.ListMembersRequest;
import io.byssus.proto.signals.v1.SignalServiceGrpc;
import io.byssus.proto.views.v1.FindRequest;
import io.byssus.proto.views.v1.ViewServiceGrpc;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Reads a pipeline's results through gRPC, without a client's retries. */
final class Results {
  private static final int DEADLINE_SECONDS = 15;

  private final Channel channel;
  private final String pipeline;

  Results(Channel channel, String pipeline) {
    this.channel = channel;
    this.pipeline = pipeline;
  }

  /** Begins the wait of a read with {@code --after now}. */
  Future<AwaitCommitResponse> awaitNow(Reader reader) {
    String namespace = reader.name(pipeline) + (reader == Reader.SEGMENT ? "-members" : "");
    return timed(ChangeServiceGrpc.newFutureStub(channel))
        .awaitCommit(AwaitCommitRequest.newBuilder().setNamespace(namespace).build());
  }

  /** Reads all keys after a wait. */
  Read read(Reader reader, AwaitCommitResponse wait) {
    return read(
        reader,
        ReadOptions.newBuilder()
            .setConsistency(Consistency.LINEARIZABLE)
            .setNamespaceId(wait.getNamespaceId())
            .build());
  }

  /** Reads all keys with the default options. */
  Read read(Reader reader) {
    return read(reader, ReadOptions.getDefaultInstance());
  }

  private Read read(Reader reader, ReadOptions options) {
    String name = reader.name(pipeline);
    Map<Integer, JsonNode> values = new TreeMap<>();
    reader.ids().forEach(id -> values.put(id, Values.ABSENT));
    try {
      Message response =
          switch (reader.access) {
            case RECORDS -> records(name, reader.ids(), options, values);
            case INDEX -> index(name, options, values);
            case VALUES -> totals(name, reader.ids(), options, values);
            case MEMBERS -> members(name, options, values);
            case REDIS, WEBHOOK -> throw new IllegalArgumentException(reader + " is external");
          };
      return new Read(values, conditions(response).toList(), "");
    } catch (StatusRuntimeException | ByssusException e) {
      return failed(e);
    }
  }

  static Read failed(Throwable failure) {
    ByssusException error =
        failure instanceof ByssusException own
            ? own
            : GrpcErrors.fromGrpc(failure, ErrorCode.INTERNAL_FAULT);
    return new Read(Map.of(), List.of(), error.code() + ": " + error.getMessage());
  }

  private Message records(
      String name, List<Integer> ids, ReadOptions options, Map<Integer, JsonNode> values) {
    var request = MultiGetRequest.newBuilder().setNamespace(name).setOptions(options);
    ids.forEach(
        id -> request.addKeys(Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("" + id))));
    var response = timed(KvServiceGrpc.newBlockingStub(channel)).multiGet(request.build());
    for (int i = 0; i < ids.size(); i++) {
      KeyResult result = response.getResults(i);
      if (result.hasError()) {
        throw GrpcErrors.fromKeyError(result.getError());
      }
      if (result.hasRecord()) {
        values.put(ids.get(i), Values.parse(result.getRecord().getValue().toStringUtf8()));
      }
    }
    return response;
  }

  private Message index(String name, ReadOptions options, Map<Integer, JsonNode> values) {
    var request =
        FindRequest.newBuilder()
            .setView(name)
            .setIndex("state")
            .setBy("open")
            .setLinearizable(options.getConsistency() == Consistency.LINEARIZABLE)
            .setNamespaceId(options.getNamespaceId());
    var response = timed(ViewServiceGrpc.newBlockingStub(channel)).find(request.build());
    response
        .getDocumentsList()
        .forEach(
            it -> values.put(Integer.valueOf(it.getPartitionKey()), Values.parse(it.getJson())));
    return response;
  }

  private Message totals(
      String name, List<Integer> ids, ReadOptions options, Map<Integer, JsonNode> values) {
    var request = GetValuesRequest.newBuilder().addNames(name).setOptions(options);
    ids.forEach(id -> request.addKeys("" + id));
    var response = timed(SignalServiceGrpc.newBlockingStub(channel)).getValues(request.build());
    response
        .getResultsList()
        .forEach(it -> values.put(Integer.valueOf(it.getKey()), Values.parse(it.getValues())));
    return response;
  }

  private Message members(String name, ReadOptions options, Map<Integer, JsonNode> values) {
    var request = ListMembersRequest.newBuilder().setSegment(name).setOptions(options);
    var response = timed(SignalServiceGrpc.newBlockingStub(channel)).listMembers(request.build());
    response
        .getMembersList()
        .forEach(it -> values.put(Integer.valueOf(it.getUser()), Values.parse("{}")));
    return response;
  }

  /**
   * Every condition in a response, at any depth. A high age counts as BEHIND, which INCOMPLETE
   * hides.
   */
  private static Stream<ResultCondition> conditions(Object value) {
    return switch (value) {
      case ResultCondition condition -> Stream.of(condition);
      case Message message -> {
        FieldDescriptor age = message.getDescriptorForType().findFieldByName("result_age_ms");
        boolean old = age != null && (long) message.getField(age) > MAX_USUAL_AGE_MILLIS;
        yield Stream.concat(
            message.getAllFields().values().stream().flatMap(Results::conditions),
            old ? Stream.of(ResultConditions.UNEXPLAINED) : Stream.empty());
      }
      case List<?> list -> list.stream().flatMap(Results::conditions);
      default -> Stream.empty();
    };
  }

  private static <S extends AbstractStub<S>> S timed(S stub) {
    return stub.withDeadlineAfter(DEADLINE_SECONDS, SECONDS);
  }
}
