package io.byssus.client.internal.reads;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClientException;
import io.byssus.client.calls.CallFailure;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.ReadOptions;
import java.util.List;

/**
 * What a {@link MultiReadCall} reads, and what it has of it; each thing is named by its place. Only
 * ever used by the one step of the call that runs.
 *
 * @param <Q> the request for some of it
 * @param <A> the answer
 * @param <T> what the user gets
 */
interface MultiReads<Q, A, T> {
  /** What an answer contains of one thing. */
  record Taken(Kind kind, CallFailure failure) {
    static final Taken WHOLE = new Taken(Kind.WHOLE, null);
    static final Taken UNFINISHED = new Taken(Kind.UNFINISHED, null);

    /** Another shard answered than the client expected. */
    static final Taken FROM_ANOTHER_SHARD =
        new Taken(
            Kind.FROM_ANOTHER_SHARD,
            CallFailure.local(
                ErrorCode.NO_REPLICA, "the response came from a different shard than expected"));

    static Taken failed(CallFailure failure) {
      return new Taken(Kind.FAILED, failure);
    }

    enum Kind {
      WHOLE,
      UNFINISHED,
      FROM_ANOTHER_SHARD,
      FAILED
    }
  }

  int size();

  ByteString partitionKey(int place);

  /** About how many bytes a thing takes in a request. */
  int bytes(int place);

  ReadMethod<Q, A> method();

  Q request(List<Integer> places, ReadOptions options);

  /** Takes an answer: one for each place that was asked for, in their order. */
  List<Taken> take(List<Integer> places, A answer, SessionView view);

  /** What a thing ends with unless it is read after all. */
  void failed(int place, ByssusClientException failure);

  /** Forgets what was read: all is asked for again. */
  void restart();

  /** Whether a thing has failed and was not read since. */
  boolean hasFailed(int place);

  T result();
}
