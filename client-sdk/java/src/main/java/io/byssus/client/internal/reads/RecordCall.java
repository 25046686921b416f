package io.byssus.client.internal.reads;

import static io.byssus.client.internal.Access.access;

import com.google.protobuf.ByteString;
import io.byssus.client.Key;
import io.byssus.client.StoredRecord;
import io.byssus.client.VersionPage;
import io.byssus.client.VersionQuery;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.RetriedCall;
import io.byssus.client.internal.Failures;
import io.byssus.client.internal.ReadTerms;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.ListVersionsRequest;
import io.byssus.proto.kv.v1.ListVersionsResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ReadOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A read about one record: of its content, or of its versions. */
final class RecordCall<Q, R, T> {
  private final ReadPath path;
  private final String namespace;
  private final Key key;
  private final Question<Q, R, T> question;
  private final ReadTerms terms;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  /** Only ever changed by the one step that runs. */
  private int starts;

  /**
   * What is asked about a record.
   *
   * @param method the RPC
   * @param request the RPC's message
   * @param context what an answer is worth
   * @param value what an answer says
   */
  record Question<Q, R, T>(
      ReadMethod<Q, R> method,
      Function<ReadOptions, Q> request,
      Function<R, ReadContext> context,
      Function<R, T> value) {

    /**
     * What a record holds.
     *
     * @param atVersion in the newest version that is not above this; 0: in the newest
     */
    static Question<GetRequest, GetResponse, Optional<StoredRecord>> content(
        String namespace, Key key, long atVersion) {
      return new Question<>(
          ReadMethod.GET,
          options ->
              GetRequest.newBuilder()
                  .setNamespace(namespace)
                  .setKey(access().toProto(key))
                  .setAtVersion(atVersion)
                  .setOptions(options)
                  .build(),
          answer -> answer.getContext(),
          answer ->
              answer.hasRecord()
                  ? Optional.of(access().record(key, answer.getRecord(), answer.getContext()))
                  : Optional.empty());
    }

    /** Which versions a record has. */
    static Question<ListVersionsRequest, ListVersionsResponse, VersionPage> versions(
        String namespace, Key key, VersionQuery query) {
      return new Question<>(
          ReadMethod.LIST_VERSIONS,
          options ->
              ListVersionsRequest.newBuilder()
                  .setNamespace(namespace)
                  .setKey(access().toProto(key))
                  .setFromVersion(query.from())
                  .setToVersion(query.to())
                  .setOldestFirst(query.oldestFirst())
                  .setLimit(query.limit())
                  .setPageToken(query.after().map(access()::toProto).orElse(ByteString.EMPTY))
                  .setOptions(options)
                  .build(),
          answer -> answer.getContext(),
          answer ->
              new VersionPage(
                  answer.getVersionsList().stream().map(access()::recordVersion).toList(),
                  answer.getNextPageToken().isEmpty()
                      ? Optional.empty()
                      : Optional.of(access().pageToken(answer.getNextPageToken()))));
    }
  }

  RecordCall(
      ReadPath path, String namespace, Key key, Question<Q, R, T> question, ReadTerms terms) {
    this.path = path;
    this.namespace = namespace;
    this.key = key;
    this.question = question;
    this.terms = terms;
  }

  /** Begins the call. The result is completed on a thread that must not block. */
  CompletableFuture<T> start() {
    begin();
    return result;
  }

  private void begin() {
    starts++;
    List<ByteString> partitionKey = List.of(access().partitionKey(key));
    path.view(
        namespace,
        terms,
        partitionKey,
        this::send,
        failure -> result.completeExceptionally(Failures.read(failure, terms.requestId())));
  }

  private void send(SessionView view) {
    Q request = question.request.apply(view.options(terms));
    path.send(
        question.method,
        request,
        namespace,
        view,
        terms,
        result,
        new RetriedCall.Outcome<>(
            answer -> answered(view, answer), failure -> failed(view, failure)));
  }

  private void answered(SessionView view, R answer) {
    ReadContext context = question.context.apply(answer);
    if (!view.expected(access().partitionKey(key), context.getShard())
        && starts < ReadPath.MAX_STARTS) {
      path.directory().drop(namespace, view.namespace());
      begin();
      return;
    }
    terms.session().saw(context.getShard(), context.getPosition());
    Optional<CallFailure> tooOld = terms.results().accept(context);
    if (tooOld.isPresent()) {
      result.completeExceptionally(Failures.read(tooOld.get(), terms.requestId()));
    } else {
      result.complete(question.value.apply(answer));
    }
  }

  private void failed(SessionView view, CallFailure failure) {
    if (failure.code() != ErrorCode.SESSION_LOST || view.namespace() == null) {
      if (failure.knowledgeIsStale() && view.namespace() != null) {
        path.idRefused(namespace, view, starts - 1);
        if (failure.code() == ErrorCode.NAMESPACE_CHANGED && starts < ReadPath.MAX_STARTS) {
          begin();
          return;
        }
      }
      result.completeExceptionally(Failures.read(failure, terms.requestId()));
      return;
    }
    int shard = view.namespace().shard(access().partitionKey(key));
    if (view.positions().isEmpty()
        || view.drop(terms.session(), shard)
        || starts >= ReadPath.MAX_STARTS) {
      result.completeExceptionally(Failures.sessionLost(shard, failure, terms.requestId()));
    } else {
      // Another call has raised it already, or the session has moved on since.
      begin();
    }
  }
}
