package io.byssus.client;

import io.byssus.client.mergequeue.ChangeState;
import io.byssus.client.mergequeue.NewChange;
import io.byssus.client.mergequeue.QueueStatus;
import io.byssus.client.mergequeue.QueuedChange;
import io.byssus.client.mergequeue.QueuedChange.CheckState;
import io.byssus.proto.mergequeue.v1.CancelChangeRequest;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.CheckStatus;
import io.byssus.proto.mergequeue.v1.EnqueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.proto.mergequeue.v1.PauseQueueRequest;
import io.byssus.proto.mergequeue.v1.PrioritiseChangeRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A merge queue: changes land on a branch one after another, each checked on exactly what it lands
 * on. From {@link ByssusClient#mergeQueue}.
 *
 * <p>Every method waits, and throws {@link RefusedException} with code {@code DEFINITION_NOT_FOUND}
 * where there is no such queue, {@link InvalidRequestException} where a value is wrong, and {@link
 * UnavailableException} or {@link DeadlineExceededException} where no replayer runs the queue. A
 * change may then have been made: ask for it again, which is harmless.
 */
public final class MergeQueueClient {
  private static final int MOST_ENDED = 1_000;
  private static final Duration WAIT = Duration.ofSeconds(5);

  private final ByssusClient client;
  private final String queue;
  private final Duration deadline;

  MergeQueueClient(ByssusClient client, String queue, Duration deadline) {
    this.client = client;
    this.queue = queue;
    this.deadline = deadline;
  }

  /** Adds a change. Where its commit waits already, or has landed, that change is returned. */
  public QueuedChange enqueue(NewChange change) {
    return change(
        call(
                MergeQueueServiceGrpc.getEnqueueMethod(),
                EnqueueRequest.newBuilder()
                    .setQueue(queue)
                    .setCommit(change.commit())
                    .setTitle(change.title())
                    .setAuthor(change.author())
                    .setNeeds(change.needs())
                    .setPriority(change.priority())
                    .setSource(change.source())
                    .build())
            .getChange(),
        "");
  }

  /**
   * Takes a change out of the queue, and those that need it. One that is being pushed may land all
   * the same: look at its state.
   */
  public QueuedChange cancel(long number) {
    return change(
        call(
                MergeQueueServiceGrpc.getCancelChangeMethod(),
                CancelChangeRequest.newBuilder().setQueue(queue).setChange(number).build())
            .getChange(),
        "");
  }

  /**
   * Gives a change another priority.
   *
   * @param priority how many steps ahead of its arrival it is, -100 to 100; a step is 20 places
   */
  public QueuedChange prioritise(long number, int priority) {
    return change(
        call(
                MergeQueueServiceGrpc.getPrioritiseChangeMethod(),
                PrioritiseChangeRequest.newBuilder()
                    .setQueue(queue)
                    .setChange(number)
                    .setPriority(priority)
                    .build())
            .getChange(),
        "");
  }

  /** Stops landing; checks go on. */
  public void pause(String reason) {
    pause(true, reason);
  }

  /** Goes on with landing. */
  public void resume() {
    pause(false, "");
  }

  private void pause(boolean paused, String reason) {
    call(
        MergeQueueServiceGrpc.getPauseQueueMethod(),
        PauseQueueRequest.newBuilder().setQueue(queue).setPaused(paused).setReason(reason).build());
  }

  /** What the queue is doing. */
  public QueueStatus status() {
    return status(GetQueueRequest.newBuilder().setQueue(queue).setMostEnded(MOST_ENDED).build());
  }

  /** What the queue is doing, once that differs from what was seen; after five seconds anyway. */
  public QueueStatus await(QueueStatus seen) {
    return status(
        GetQueueRequest.newBuilder()
            .setQueue(queue)
            .setMostEnded(MOST_ENDED)
            .setSeenRevision(seen.revision())
            .setWaitMs((int) WAIT.toMillis())
            .build());
  }

  /**
   * Waits until a change has ended.
   *
   * @return the change; still waiting where the time was over
   * @throws InvalidRequestException where the queue does not know it (any more)
   */
  public QueuedChange awaitEnd(long number, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    QueueStatus status = status();
    while (true) {
      Optional<QueuedChange> found =
          Stream.concat(status.waiting().stream(), status.ended().stream())
              .filter(change -> change.number() == number)
              .findFirst();
      if (found.isEmpty()) {
        throw InvalidRequestException.of(
            "change", "#" + number + " is no longer in the queue " + queue);
      }
      if (found.get().state() != ChangeState.WAITING || end - System.nanoTime() <= 0) {
        return found.get();
      }
      status = await(status);
    }
  }

  /**
   * Makes a call of {@code MergeQueueService} in its own messages, with the retries of every call:
   * for workers, and for what this class does not offer.
   */
  public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return client.call(deadline, method, request);
  }

  /** The queue's name. */
  public String name() {
    return queue;
  }

  private QueueStatus status(GetQueueRequest request) {
    GetQueueResponse status = call(MergeQueueServiceGrpc.getGetQueueMethod(), request);
    return new QueueStatus(
        status.getRevision(),
        status.getSettings().getBranch(),
        status.getTip().getCommit(),
        status.getPaused(),
        status.getPauseReason(),
        status.getProblem(),
        status.getWaitingList().stream()
            .map(
                waiting ->
                    change(waiting.getChange(), waiting.getWaitsFor(), waiting.getChecksList()))
            .toList(),
        status.getEndedList().stream().map(ended -> change(ended, "")).toList(),
        status.getWorkersList().stream()
            .map(
                worker ->
                    new QueueStatus.QueueWorker(
                        worker.getName(), worker.getAction(), worker.getProblem()))
            .toList());
  }

  private static QueuedChange change(Change change, String waitsFor) {
    return change(change, waitsFor, List.of());
  }

  private static QueuedChange change(Change change, String waitsFor, List<CheckStatus> checks) {
    ChangeState state =
        switch (change.getEnd()) {
          case WAITS, UNRECOGNIZED -> ChangeState.WAITING;
          case LANDED -> ChangeState.LANDED;
          case EVICTED -> ChangeState.EVICTED;
          case WITHDRAWN -> ChangeState.WITHDRAWN;
          case DROPPED -> ChangeState.DROPPED;
        };
    return new QueuedChange(
        change.getNumber(),
        change.getCommit(),
        change.getTitle(),
        change.getAuthor(),
        change.getNeeds(),
        change.getPriority(),
        change.getSource(),
        Instant.ofEpochMilli(change.getEnqueuedMs()),
        state,
        state == ChangeState.WAITING ? waitsFor : change.getReason(),
        change.getLandedAs(),
        checks.stream().map(MergeQueueClient::check).toList());
  }

  private static QueuedChange.Check check(CheckStatus check) {
    return new QueuedChange.Check(
        check.getName(),
        switch (check.getState()) {
          case CHECK_RUNNING -> CheckState.RUNNING;
          case CHECK_PASSED -> CheckState.PASSED;
          case CHECK_FAILED -> CheckState.FAILED;
          case CHECK_PENDING, CHECK_STATE_UNSPECIFIED, UNRECOGNIZED -> CheckState.PENDING;
        });
  }
}
