package io.byssus.replayer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.calls.CallFailure;
import io.byssus.client.internal.Failures;
import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.OperationTask;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.OperationReport;
import io.byssus.proto.operations.v1.Operation;
import io.byssus.proto.operations.v1.OperationProgress;
import io.byssus.proto.operations.v1.OperationState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class OperationHostTest {
  private final Worker family = new Worker();
  private final OperationHost host = new OperationHost();

  /** Counts, fails, or waits until it is given up (up to generation 4). */
  private static final class Worker implements Family {
    private final CountDownLatch givenUp = new CountDownLatch(1);
    private final AtomicInteger outages = new AtomicInteger();

    @Override
    public List<DefinitionKind<?>> kinds() {
      return List.of();
    }

    @Override
    public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
      throw new AssertionError("nothing is started");
    }

    @Override
    public void remove(RunnableGeneration generation, ReplayerContext context) {
      throw new AssertionError("nothing is removed");
    }

    @Override
    public String operate(
        OperationTask task, RunnableGeneration generation, ReplayerContext context)
        throws Exception {
      task.progress().accept(OperationProgress.newBuilder().setDone(3).build());
      return switch (task.kind()) {
        case "count" -> "generation " + generation.number() + ", " + task.arguments().get("of");
        case "read" -> {
          if (outages.getAndDecrement() > 0) {
            throw Failures.read(CallFailure.local(ErrorCode.NO_REPLICA, "no replica"), "1");
          }
          yield "read";
        }
        case "wait" -> {
          if (generation.number() > 4) {
            yield "generation " + generation.number();
          }
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            givenUp.countDown();
            throw e;
          }
          yield "";
        }
        default -> Family.super.operate(task, generation, context);
      };
    }
  }

  @AfterEach
  void stop() {
    host.close();
  }

  private ReadGeneration generation(int number, GenerationState state) {
    return new ReadGeneration(
        new RunnableGeneration(
            number, new DefinitionName("Sink", "films"), "", Map.of(), state, false, 0),
        Optional.of(family),
        "");
  }

  private static Operation operation(long id, String kind) {
    return Operation.newBuilder()
        .setId(id)
        .setKind(kind)
        .setDefinitionKind("Sink")
        .setDefinitionName("films")
        .putArguments("of", "rows")
        .build();
  }

  private OperationReport awaitEnd() {
    await().until(() -> host.reports().get(0).getState() != OperationState.RUNNING);
    return host.reports().get(0);
  }

  @Test
  void anOperationIsDoneForTheGenerationThatServesAndItsEndReportedUntilItIsNoted() {
    Operation count = operation(1, "count");
    host.follow(List.of(count));
    assertEquals(List.of(), host.reports(), "its definition is not known yet");
    host.knows(
        List.of(generation(5, GenerationState.BUILDING), generation(4, GenerationState.SERVING)),
        number -> null);
    host.follow(List.of(count));
    OperationReport ended = awaitEnd();
    assertEquals(OperationState.SUCCEEDED, ended.getState(), ended.toString());
    assertEquals("generation 4, rows", ended.getResult());
    assertEquals(3, ended.getProgress().getDone());
    host.follow(List.of(count));
    assertEquals(List.of(ended), host.reports());
    host.follow(List.of());
    assertEquals(List.of(), host.reports());
  }

  @Test
  void aRunningOperationRestartsOnTheGenerationThatBeginsToServe() throws InterruptedException {
    List<Operation> waiting = List.of(operation(1, "wait"));
    ReadGeneration serving = generation(4, GenerationState.SERVING);
    host.knows(List.of(serving), number -> null);
    host.follow(waiting);
    await().until(() -> host.reports().get(0).getProgress().getDone() == 3);
    host.knows(List.of(generation(5, GenerationState.BUILDING), serving), number -> null);
    host.follow(waiting);
    assertEquals(3, host.reports().get(0).getProgress().getDone());

    host.knows(List.of(generation(5, GenerationState.SERVING)), number -> null);
    host.follow(waiting);
    assertTrue(family.givenUp.await(10, TimeUnit.SECONDS));
    OperationReport ended = awaitEnd();
    assertEquals("generation 5", ended.getResult());

    host.knows(List.of(generation(6, GenerationState.SERVING)), number -> null);
    host.follow(waiting);
    assertEquals(List.of(ended), host.reports(), "a finished operation is not repeated");
  }

  @Test
  void anOperationStartsAgainAfterAnOutageOfTheStore() {
    family.outages.set(OperationHost.MAX_ATTEMPTS - 1);
    host.knows(List.of(generation(4, GenerationState.SERVING)), number -> null);
    host.follow(List.of(operation(2, "read")));
    assertEquals(OperationState.SUCCEEDED, awaitEnd().getState());
  }

  @Test
  void anOperationFailsIfTheStoreStaysUnavailable() {
    family.outages.set(OperationHost.MAX_ATTEMPTS);
    host.knows(List.of(generation(4, GenerationState.SERVING)), number -> null);
    host.follow(List.of(operation(2, "read")));
    assertEquals("no replica (request 1)", awaitEnd().getError());
  }

  @Test
  void whatIsNotKnownFailsWithAReason() {
    host.knows(List.of(generation(4, GenerationState.SERVING)), number -> null);
    host.follow(List.of(operation(2, "fly")));
    assertEquals("there is no operation 'fly' for Sink films", awaitEnd().getError());
  }

  @Test
  void anOperationOnAFrozenGenerationFailsWithTheNextStep() {
    var frozen =
        new RunnableGeneration(
            4, new DefinitionName("Sink", "films"), "", Map.of(), GenerationState.SERVING, true, 0);
    host.knows(List.of(new ReadGeneration(frozen, Optional.of(family), "")), number -> null);
    host.follow(List.of(operation(2, "count")));
    assertEquals(
        "Sink films is frozen after a log recovery or restore; run 'byssus admin"
            + " rebuild-definitions' (in a restore drill, with --drill), and try again once it has"
            + " finished",
        awaitEnd().getError());
  }

  @Test
  void whatIsCancelledIsInterrupted() throws InterruptedException {
    host.knows(List.of(generation(4, GenerationState.SERVING)), number -> null);
    host.follow(List.of(operation(3, "wait")));
    await().until(() -> host.reports().get(0).getProgress().getDone() == 3);
    host.follow(List.of());
    assertTrue(family.givenUp.await(10, TimeUnit.SECONDS));
    assertEquals(List.of(), host.reports());
  }
}
