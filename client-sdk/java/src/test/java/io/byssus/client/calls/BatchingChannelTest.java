package io.byssus.client.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ByssusException;
import io.byssus.model.CallHeaders;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.Criticality;
import io.byssus.proto.kv.v1.GetBatchRequest;
import io.byssus.proto.kv.v1.GetBatchResponse;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.GetResponse;
import io.byssus.proto.kv.v1.KvServiceGrpc;
import io.byssus.proto.kv.v1.Record;
import io.byssus.testkit.Seed;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchingChannelTest {
  private static final Deadline HOUR = Deadline.after(1, TimeUnit.HOURS);

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<Get> gets = new ArrayList<>();
  private final List<Sent> sent = new ArrayList<>();
  private long nanos;
  private boolean outOfMemory;
  private final Channel channel = new BatchingChannel(new Wire(), loop::add, () -> nanos);

  @Test
  void concurrentGetsShareCallsAndASingleGetStaysUnary() {
    start(2 * Limits.MAX_BATCHED_GETS + 1);

    assertEquals(List.of(64, 64, 1), sent.stream().map(call -> call.reads.size()).toList());
    assertFalse(sent.get(2).isBatch);
  }

  @Test
  void aFailedReadKeepsItsReasonAndDoesNotWaitForTheOthers() {
    start(2);
    var error = new ByssusException(ErrorCode.SESSION_LOST, "lost");
    sent.get(0)
        .result(
            GetBatchResponse.Result.newBuilder()
                .setIndex(1)
                .setStatus(GrpcErrors.status(error).toByteString()));

    assertEquals(List.of(), gets.get(0).events);
    assertEquals(ErrorCode.SESSION_LOST, gets.get(1).failure.code());
    assertEquals("lost", gets.get(1).failure.message());
  }

  @ParameterizedTest
  @EnumSource(names = {"UNIMPLEMENTED", "PERMISSION_DENIED"})
  void anEndpointWithoutBatchesGetsUnaryCallsForAMinute(Status.Code refusal) {
    start(2);
    sent.get(0).close(refusal.toStatus());
    sent.get(2).respond(gets.get(1));
    assertEquals(List.of("record 1", "OK"), gets.get(1).events);

    start(2);
    nanos += Duration.ofMinutes(1).toNanos();
    start(2);
    assertEquals(List.of(2, 1, 1, 1, 1, 2), sent.stream().map(call -> call.reads.size()).toList());
  }

  @Test
  void getsThatCannotBeSentFail() {
    outOfMemory = true;
    start(Limits.MAX_BATCHED_GETS + 1);

    gets.forEach(get -> assertEquals(List.of("UNKNOWN"), get.events));
  }

  @Test
  void aBatchIsCancelledWithItsLastRead() {
    start(3);
    sent.get(0).respond(gets.get(0));
    gets.get(1).call.cancel("unneeded", null);
    assertFalse(sent.get(0).closed);
    gets.get(2).call.cancel("unneeded", null);
    assertTrue(sent.get(0).closed);
  }

  @Test
  void inAnyScheduleEachGetEndsOnceWithItsOwnResult() {
    long seed = Seed.of("BatchingChannelTest").value();
    Random random = new Random(seed);
    start(1);
    for (int step = 0; step < 20_000; step++) {
      step(random);
    }
    runLoop();
    sent.forEach(call -> call.reads.forEach(call::respond));

    gets.forEach(get -> assertEquals(get.expected, get.events, "get " + get.number));
    assertTrue(sent.stream().filter(call -> call.isBatch).count() > 100);
  }

  private void step(Random random) {
    Sent call = recent(sent, random);
    int choice = random.nextInt(100);
    if (choice < 55) {
      new Get(
          random.nextInt(8) == 0 ? "rare" : "usual",
          random.nextInt(8) == 0 ? Criticality.SHEDDABLE : Criticality.DEFAULT,
          HOUR.offset(random.nextInt(random.nextInt(8) == 0 ? 600 : 10), TimeUnit.SECONDS));
    } else if (choice < 60) {
      runLoop();
    } else if (choice < 90) {
      call.respond(recent(call.reads, random));
    } else if (choice < 96) {
      Get get = recent(gets, random);
      get.expect("CANCELLED");
      get.call.cancel("unneeded", null);
    } else if (choice < 98 && !call.closed) {
      call.reads.forEach(get -> get.expect("UNAVAILABLE"));
      call.close(Status.UNAVAILABLE);
    } else if (call.isBatch) {
      call.close(Status.UNIMPLEMENTED);
      nanos += Duration.ofMinutes(1).toNanos();
    }
  }

  private static <T> T recent(List<T> all, Random random) {
    return all.get(all.size() - 1 - random.nextInt(Math.min(all.size(), 20)));
  }

  private void start(int count) {
    for (int i = 0; i < count; i++) {
      new Get("usual", Criticality.DEFAULT, HOUR);
    }
    runLoop();
  }

  private void runLoop() {
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
  }

  /** A caller. The version in its request and in its record is its number. */
  private final class Get extends ClientCall.Listener<GetResponse> {
    final int number = gets.size();
    final List<String> events = new ArrayList<>();
    final ClientCall<GetRequest, GetResponse> call;
    final Metadata headers;
    final Deadline deadline;
    List<String> expected;
    CallFailure failure;

    Get(String namespace, Criticality criticality, Deadline deadline) {
      this.deadline = deadline;
      gets.add(this);
      headers = new CallTag("id-" + number, criticality).headers();
      call =
          channel.newCall(KvServiceGrpc.getGetMethod(), CallOptions.DEFAULT.withDeadline(deadline));
      call.start(this, headers);
      call.sendMessage(
          GetRequest.newBuilder().setNamespace(namespace).setAtVersion(number).build());
      call.halfClose();
    }

    /** The first outcome counts. */
    void expect(String... outcome) {
      expected = expected == null ? List.of(outcome) : expected;
    }

    @Override
    public void onMessage(GetResponse response) {
      events.add("record " + response.getRecord().getVersion());
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      events.add(status.getCode().name());
      failure = status.isOk() ? null : CallFailure.of(status.asRuntimeException(trailers), true);
    }
  }

  private final class Wire extends Channel {
    @Override
    @SuppressWarnings("unchecked")
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      Sent call = new Sent(options.getDeadline());
      sent.add(call);
      return (ClientCall<Q, R>) call;
    }

    @Override
    public String authority() {
      return "test";
    }
  }

  /** A call to the dispatcher, which checks that it carries the settings of each of its reads. */
  private final class Sent extends ClientCall<Object, Object> {
    final List<Get> reads = new ArrayList<>();
    final Deadline deadline;
    Listener<Object> listener;
    Metadata headers;
    boolean isBatch;
    boolean closed;

    Sent(Deadline deadline) {
      this.deadline = deadline;
    }

    @Override
    public void start(Listener<Object> listener, Metadata headers) {
      this.listener = listener;
      this.headers = headers;
    }

    @Override
    public void sendMessage(Object message) {
      if (outOfMemory) {
        throw new OutOfMemoryError("direct memory");
      }
      if (message instanceof GetBatchRequest batch) {
        isBatch = true;
        for (var read : batch.getReadsList()) {
          assertEquals(batch.getNamespace(), read.getGet().getNamespace());
          add(read.getGet(), read.getRequestId());
        }
      } else {
        add((GetRequest) message, headers.get(CallHeaders.REQUEST_ID));
      }
    }

    private void add(GetRequest request, String requestId) {
      Get get = gets.get((int) request.getAtVersion());
      reads.add(get);
      assertEquals("id-" + get.number, requestId);
      assertEquals(get.headers.get(CallHeaders.CRITICALITY), headers.get(CallHeaders.CRITICALITY));
      assertFalse(get.deadline.isBefore(deadline));
      assertTrue(get.deadline.offset(-43, TimeUnit.SECONDS).isBefore(deadline), "1% of 70 minutes");
    }

    void respond(Get get) {
      if (closed) {
        return;
      }
      get.expect("record " + get.number, "OK");
      var response = GetResponse.newBuilder().setRecord(Record.newBuilder().setVersion(get.number));
      if (isBatch) {
        result(
            GetBatchResponse.Result.newBuilder()
                .setIndex(reads.indexOf(get))
                .setResponse(response));
      } else {
        listener.onMessage(response.build());
        close(Status.OK);
      }
    }

    void result(GetBatchResponse.Result.Builder result) {
      listener.onMessage(GetBatchResponse.newBuilder().addResults(result).build());
    }

    void close(Status status) {
      if (!closed) {
        closed = true;
        listener.onClose(status, new Metadata());
      }
    }

    @Override
    public void cancel(String message, Throwable cause) {
      close(Status.CANCELLED);
    }

    @Override
    public void request(int messages) {}

    @Override
    public void halfClose() {}
  }
}
