package io.byssus.client.internal.reads;

import static io.byssus.client.internal.Access.access;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult;
import io.byssus.client.MultiGetResult.KeyResult;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.internal.ReadTerms;
import io.byssus.client.internal.reads.MultiReads.Taken;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ReadOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The records that a multi-get reads. */
final class KeyReads implements MultiReads<MultiGetRequest, MultiGetResponse, MultiGetResult> {
  private final String namespace;
  private final List<Key> keys;
  private final ReadTerms terms;
  private final KeyResult[] results;

  KeyReads(String namespace, List<Key> keys, ReadTerms terms) {
    this.namespace = namespace;
    this.keys = keys;
    this.terms = terms;
    this.results = new KeyResult[keys.size()];
  }

  @Override
  public int size() {
    return keys.size();
  }

  @Override
  public ByteString partitionKey(int place) {
    return access().partitionKey(keys.get(place));
  }

  @Override
  public int bytes(int place) {
    return access().partitionKey(keys.get(place)).size() + access().sortKey(keys.get(place)).size();
  }

  @Override
  public ReadMethod<MultiGetRequest, MultiGetResponse> method() {
    return ReadMethod.MULTI_GET;
  }

  @Override
  public MultiGetRequest request(List<Integer> places, ReadOptions options) {
    MultiGetRequest.Builder request =
        MultiGetRequest.newBuilder().setNamespace(namespace).setOptions(options);
    places.forEach(place -> request.addKeys(access().toProto(keys.get(place))));
    return request.build();
  }

  @Override
  public List<Taken> take(List<Integer> places, MultiGetResponse answer, SessionView view) {
    Map<Integer, ReadContext> contexts = new HashMap<>();
    for (ReadContext context : answer.getContextsList()) {
      contexts.put(context.getShard(), context);
      terms.session().saw(context.getShard(), context.getPosition());
    }
    List<Taken> taken = new ArrayList<>(answer.getResultsCount());
    for (int i = 0; i < answer.getResultsCount() && i < places.size(); i++) {
      int place = places.get(i);
      ReadContext context = contexts.get(view.namespace().shard(partitionKey(place)));
      taken.add(take(place, answer.getResults(i), context));
    }
    return taken;
  }

  private Taken take(int place, io.byssus.proto.kv.v1.KeyResult result, ReadContext context) {
    if (context == null && !result.hasError()) {
      // Another shard without such a record does not mean that this one has none.
      return Taken.FROM_ANOTHER_SHARD;
    }
    Optional<CallFailure> tooOld =
        result.hasError() ? Optional.empty() : terms.results().accept(context);
    if (tooOld.isPresent()) {
      return Taken.failed(tooOld.get());
    }
    Key key = keys.get(place);
    switch (result.getOutcomeCase()) {
      case RECORD ->
          results[place] =
              access().keyResult(key, access().record(key, result.getRecord(), context), null);
      case ABSENT -> results[place] = access().keyResult(key, null, null);
      default -> {
        return Taken.failed(CallFailure.of(result.getError()));
      }
    }
    return Taken.WHOLE;
  }

  @Override
  public void failed(int place, ByssusClientException failure) {
    results[place] = access().keyResult(keys.get(place), null, failure);
  }

  @Override
  public void restart() {
    Arrays.fill(results, null);
  }

  @Override
  public boolean hasFailed(int place) {
    return results[place] != null && results[place].failure().isPresent();
  }

  @Override
  public MultiGetResult result() {
    return new MultiGetResult(Arrays.asList(results));
  }
}
