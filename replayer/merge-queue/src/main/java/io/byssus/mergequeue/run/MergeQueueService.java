package io.byssus.mergequeue.run;

import io.byssus.mergequeue.state.QueueStateMachine;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.GrpcErrors;
import io.byssus.proto.mergequeue.v1.CancelChangeRequest;
import io.byssus.proto.mergequeue.v1.Cancelled;
import io.byssus.proto.mergequeue.v1.Change;
import io.byssus.proto.mergequeue.v1.ChangeResponse;
import io.byssus.proto.mergequeue.v1.EnqueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueRequest;
import io.byssus.proto.mergequeue.v1.GetQueueResponse;
import io.byssus.proto.mergequeue.v1.LeaseActionRequest;
import io.byssus.proto.mergequeue.v1.LeaseActionResponse;
import io.byssus.proto.mergequeue.v1.ListEventsRequest;
import io.byssus.proto.mergequeue.v1.ListEventsResponse;
import io.byssus.proto.mergequeue.v1.MergeQueueServiceGrpc;
import io.byssus.proto.mergequeue.v1.PauseQueueRequest;
import io.byssus.proto.mergequeue.v1.PauseQueueResponse;
import io.byssus.proto.mergequeue.v1.Paused;
import io.byssus.proto.mergequeue.v1.PrioritiseChangeRequest;
import io.byssus.proto.mergequeue.v1.Prioritised;
import io.byssus.proto.mergequeue.v1.QueueEvent;
import io.byssus.proto.mergequeue.v1.RenewLeaseRequest;
import io.byssus.proto.mergequeue.v1.RenewLeaseResponse;
import io.byssus.proto.mergequeue.v1.ReportRequest;
import io.byssus.proto.mergequeue.v1.ReportResponse;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Serves the merge queues that this process runs. */
public final class MergeQueueService implements BindableService {
  private final Map<String, LiveQueue> live;

  public MergeQueueService(Map<String, LiveQueue> live) {
    this.live = live;
  }

  @Override
  public ServerServiceDefinition bindService() {
    UnaryOperator<Throwable> errors = cause -> GrpcErrors.fromGrpc(cause, ErrorCode.INTERNAL_FAULT);
    return Rpcs.of(MergeQueueServiceGrpc.getServiceDescriptor())
        .async(MergeQueueServiceGrpc.getEnqueueMethod(), this::enqueue, errors)
        .async(MergeQueueServiceGrpc.getCancelChangeMethod(), this::cancelChange, errors)
        .async(MergeQueueServiceGrpc.getPrioritiseChangeMethod(), this::prioritiseChange, errors)
        .async(MergeQueueServiceGrpc.getPauseQueueMethod(), this::pauseQueue, errors)
        .async(MergeQueueServiceGrpc.getGetQueueMethod(), this::getQueue, errors)
        .async(MergeQueueServiceGrpc.getLeaseActionMethod(), this::leaseAction, errors)
        .async(MergeQueueServiceGrpc.getReportMethod(), this::report, errors)
        .unary(MergeQueueServiceGrpc.getRenewLeaseMethod(), this::renewLease)
        .unary(MergeQueueServiceGrpc.getListEventsMethod(), this::listEvents)
        .build();
  }

  private LiveQueue queue(String name) {
    LiveQueue queue = live.get(name);
    if (queue == null) {
      throw new ByssusException(
          ErrorCode.NOT_LEADER, "this replayer does not run the merge queue " + name);
    }
    return queue;
  }

  private CompletableFuture<ChangeResponse> enqueue(EnqueueRequest request) {
    LiveQueue queue = queue(request.getQueue());
    QueueEvent event = withPrincipal(QueueRequests.enqueued(request));
    QueueView view = queue.view();
    Change known = new QueueStateMachine(view.state()).find(request.getCommit());
    if (known != null) {
      return CompletableFuture.completedFuture(response(known));
    }
    if (view.state().waiting().size() >= QueueStateMachine.MOST_WAITING) {
      throw new ByssusException(
          ErrorCode.OVERLOADED,
          QueueStateMachine.MOST_WAITING
              + " changes are waiting, which is the limit; try again later");
    }
    QueueRequests.requireNeeded(request, view.state());
    return queue.append(event).thenApply(after -> response(newest(after, request.getCommit())));
  }

  private static QueueEvent withPrincipal(QueueEvent event) {
    return event.toBuilder().setPrincipal(Caller.current().forwardedFor()).build();
  }

  private static Change newest(QueueView view, String commit) {
    return Stream.concat(
            view.state().waiting().values().stream(), view.state().ended().values().stream())
        .filter(change -> change.getCommit().equals(commit))
        .max(Comparator.comparingLong(Change::getNumber))
        .orElseThrow();
  }

  private static ChangeResponse response(Change change) {
    return ChangeResponse.newBuilder().setChange(change).build();
  }

  private CompletableFuture<ChangeResponse> cancelChange(CancelChangeRequest request) {
    return change(
        queue(request.getQueue()),
        request.getChange(),
        QueueEvent.newBuilder()
            .setCancelled(Cancelled.newBuilder().setChange(request.getChange()))
            .build());
  }

  private CompletableFuture<ChangeResponse> prioritiseChange(PrioritiseChangeRequest request) {
    QueueRequests.requirePriority(request.getPriority());
    return change(
        queue(request.getQueue()),
        request.getChange(),
        QueueEvent.newBuilder()
            .setPrioritised(
                Prioritised.newBuilder()
                    .setChange(request.getChange())
                    .setPriority(request.getPriority()))
            .build());
  }

  private static CompletableFuture<ChangeResponse> change(
      LiveQueue queue, long number, QueueEvent event) {
    Change known = queue.view().state().change(number);
    if (known == null) {
      throw ByssusException.invalid(
          "change", "#" + number + " is not in the queue; 'byssus mq status' lists the changes");
    }
    return queue
        .append(withPrincipal(event))
        .thenApply(
            after -> {
              Change now = after.state().change(number);
              return response(now == null ? known : now);
            });
  }

  private CompletableFuture<PauseQueueResponse> pauseQueue(PauseQueueRequest request) {
    QueueRequests.requireText("reason", request.getReason());
    return queue(request.getQueue())
        .append(
            QueueEvent.newBuilder()
                .setPrincipal(Caller.current().forwardedFor())
                .setPaused(
                    Paused.newBuilder().setOn(request.getPaused()).setReason(request.getReason()))
                .build())
        .thenApply(after -> PauseQueueResponse.getDefaultInstance());
  }

  private CompletableFuture<GetQueueResponse> getQueue(GetQueueRequest request) {
    LiveQueue queue = queue(request.getQueue());
    return queue.await(
        request.getSeenRevision() == 0 ? 0 : wait(request.getWaitMs()),
        () ->
            queue.revision() == request.getSeenRevision()
                ? Optional.empty()
                : Optional.of(describe(queue, request)),
        () -> describe(queue, request));
  }

  private static GetQueueResponse describe(LiveQueue queue, GetQueueRequest request) {
    long revision = queue.revision();
    // The field is unsigned.
    int ended = request.getMostEnded() < 0 ? Integer.MAX_VALUE : request.getMostEnded();
    return queue.board().describe(ended).setRevision(revision).build();
  }

  private static long wait(int millis) {
    return TimeUnit.MILLISECONDS.toNanos(Math.min(Integer.toUnsignedLong(millis), 5_000));
  }

  private CompletableFuture<LeaseActionResponse> leaseAction(LeaseActionRequest request) {
    QueueRequests.requireWorker(request.getWorker());
    LiveQueue queue = queue(request.getQueue());
    queue.heard(request.getWorker(), QueueRequests.cut(request.getProblem()));
    return queue.await(
        wait(request.getWaitMs()),
        () ->
            queue
                .lease(request.getWorker(), request.getChecks())
                .map(
                    action ->
                        LeaseActionResponse.newBuilder()
                            .setAction(action)
                            .setSettings(queue.view().state().queue().getSettings())
                            .setLeaseMs((int) LeaseTable.LEASE.toMillis())
                            .build()),
        LeaseActionResponse::getDefaultInstance);
  }

  private RenewLeaseResponse renewLease(RenewLeaseRequest request) {
    QueueRequests.requireWorker(request.getWorker());
    QueueRequests.requireLine(request.getAction().getLineList());
    LiveQueue queue = queue(request.getQueue());
    queue.heard(request.getWorker(), QueueRequests.cut(request.getProblem()));
    boolean wanted = false;
    if (request.getGiveBack()) {
      queue.giveBack(request.getWorker(), request.getAction());
    } else {
      wanted =
          queue.renew(request.getWorker(), request.getAction(), request.getFinishedChecksList());
    }
    return RenewLeaseResponse.newBuilder().setWanted(wanted).build();
  }

  private CompletableFuture<ReportResponse> report(ReportRequest request) {
    QueueEvent event = withPrincipal(QueueRequests.reported(request));
    return queue(request.getQueue())
        .append(event)
        .thenApply(after -> ReportResponse.getDefaultInstance());
  }

  private ListEventsResponse listEvents(ListEventsRequest request) {
    if (request.getFromOffset() < 0) {
      throw ByssusException.invalid("from_offset", "must be 0 to " + Long.MAX_VALUE);
    }
    return ListEventsResponse.newBuilder()
        .addAllEvents(queue(request.getQueue()).history(request.getFromOffset()))
        .build();
  }
}
