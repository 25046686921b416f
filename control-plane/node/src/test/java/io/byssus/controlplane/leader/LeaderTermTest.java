package io.byssus.controlplane.leader;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.controlplane.raft.HaltReason;
import io.byssus.controlplane.raft.HaltSwitch;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ChangeNodeCommand;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.HeartbeatRequest;
import io.byssus.proto.internal.v1.HeartbeatResponse;
import io.byssus.proto.internal.v1.Node;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import io.byssus.runtime.ServiceLoop;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Terms on a group that records commands instead of replicating them. */
@Timeout(60)
final class LeaderTermTest {
  private static final Duration INTERVAL = Duration.ofMillis(5);

  private final HaltSwitch halt = new HaltSwitch();
  private final ConcurrentMap<String, ServiceLoop> busy = new ConcurrentHashMap<>();
  private final List<LeaderTerm> terms = new ArrayList<>();
  private final List<Long> committedIn = new CopyOnWriteArrayList<>();
  private final CountDownLatch entered = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final AtomicInteger steps = new AtomicInteger();

  private final class RecordingGroup implements LeaderTerm.Group {
    @Override
    public ControlPlaneState state() {
      return ControlPlaneState.initial();
    }

    @Override
    public ControlPlaneState commit(long term, ControlCommand command) {
      committedIn.add(term);
      return state();
    }

    @Override
    public ByssusException notLeader() {
      return new ByssusException(ErrorCode.NOT_LEADER, "the term has ended");
    }
  }

  private record Repeating(String name, LeaderTask.Step step) implements LeaderTask {
    @Override
    public List<Loop> loops() {
      return List.of(new Loop(name, Duration.ZERO, INTERVAL, step));
    }
  }

  @AfterEach
  void endTerms() {
    released.countDown();
    terms.forEach(LeaderTerm::end);
  }

  private LeaderTerm elect(long number, Function<LeaderTerm, List<LeaderTask>> tasks) {
    LeaderTerm term =
        new LeaderTerm(
            number,
            new RecordingGroup(),
            halt,
            Duration.ofSeconds(5),
            Clock.systemUTC(),
            System::nanoTime);
    terms.add(term);
    term.start(tasks, busy);
    return term;
  }

  private LeaderTask counting(String name) {
    return new Repeating(name, state -> steps.incrementAndGet());
  }

  private void block() throws InterruptedException {
    entered.countDown();
    released.await();
  }

  private static ControlCommand.Builder command() {
    return ControlCommand.newBuilder().setChangeNode(ChangeNodeCommand.getDefaultInstance());
  }

  private static ErrorCode errorOf(Runnable call) {
    return assertThrows(ByssusException.class, call::run).code();
  }

  @Test
  void aSlowTaskDelaysNoOther() throws Exception {
    elect(1, term -> List.of(new Repeating("slow", state -> block()), counting("fast")));
    entered.await();
    int before = steps.get();
    await().until(() -> steps.get() > before + 3);
  }

  @Test
  void aStepThatThrowsIsRetried() {
    LeaderTask.Step failsTwice =
        state -> {
          switch (steps.incrementAndGet()) {
            case 1 -> throw new IllegalStateException("as the test wants it");
            case 2 -> throw new ByssusException(ErrorCode.OVERLOADED, "as the test wants it");
            default -> {}
          }
        };
    LeaderTerm term = elect(1, any -> List.of(new Repeating("failing", failsTwice)));
    await().until(() -> steps.get() > 2);
    assertTrue(term.isActive());
  }

  @Test
  void aStepOfAnEndedTermCannotSubmitAndDoesNotOverlapWithItsSuccessor() throws Exception {
    CompletableFuture<ErrorCode> late = new CompletableFuture<>();
    LeaderTerm first =
        elect(
            1,
            term ->
                List.of(
                    new Repeating(
                        "job",
                        state -> {
                          block();
                          late.complete(errorOf(() -> term.submit(command())));
                        })));
    entered.await();
    first.end();

    AtomicInteger overlaps = new AtomicInteger();
    LeaderTerm second =
        elect(
            2,
            term ->
                List.of(
                    counting("other"),
                    new Repeating(
                        "job",
                        state -> {
                          overlaps.addAndGet(late.isDone() ? 0 : 1);
                          term.submit(command());
                        })));
    await().until(() -> steps.get() > 10);
    released.countDown();

    assertEquals(ErrorCode.NOT_LEADER, late.get());
    await().until(() -> !committedIn.isEmpty());
    assertEquals(Set.of(second.number()), Set.copyOf(committedIn));
    assertEquals(0, overlaps.get());
  }

  @Test
  void theEndOfATermClosesItsTasksAndEndsTheirThreads() throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    LeaderTask closing =
        new LeaderTask() {
          @Override
          public void close() {
            steps.incrementAndGet();
          }
        };
    LeaderTerm term =
        elect(
            1,
            any ->
                List.of(
                    closing,
                    new Repeating("job", state -> thread.complete(Thread.currentThread()))));
    Thread running = thread.get();
    term.end();
    running.join();
    assertEquals(1, steps.get());
    assertEquals(ErrorCode.NOT_LEADER, errorOf(term::state));
  }

  @Test
  void aHeartbeatIsNotAnsweredIfTheTermEndsMeanwhile() {
    LeaderTerm ending =
        elect(
            1,
            term ->
                List.of(
                    new LeaderTask() {
                      @Override
                      public void heartbeat(Heartbeat beat) {
                        term.end();
                      }
                    }));
    assertEquals(
        ErrorCode.NOT_LEADER,
        errorOf(
            () ->
                ending.heartbeat(
                    Node.getDefaultInstance(),
                    HeartbeatRequest.getDefaultInstance(),
                    HeartbeatResponse.newBuilder())));
  }

  @Test
  void aHaltedMemberSubmitsNothing() {
    LeaderTerm term = elect(1, any -> List.of());
    halt.halt(HaltReason.RAFT_FAILED, "as the test wants it", null);
    assertFalse(term.isActive());
    assertEquals(ErrorCode.CONTROL_PLANE_UNAVAILABLE, errorOf(() -> term.submit(command())));
    assertEquals(List.of(), committedIn);
  }

  @Test
  void onlyARunningOperationTakesItsProgressFromATask() {
    OperationProgress half = OperationProgress.newBuilder().setDone(1).setTotal(2).build();
    LeaderTask following =
        new LeaderTask() {
          @Override
          public Optional<OperationProgress> progress(
              ControlPlaneState state, Operation operation) {
            return Optional.of(half);
          }
        };
    LeaderTerm term = elect(1, any -> List.of(counting("other"), following));
    Operation running = Operation.newBuilder().setState(OperationState.RUNNING).build();
    Operation ended = Operation.newBuilder().setState(OperationState.FAILED).build();
    assertEquals(half, term.withProgress(term.state(), running).getProgress());
    assertEquals(ended, term.withProgress(term.state(), ended));
  }
}
