package io.byssus.client.internal.writes;

import io.byssus.client.WriteResult;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.calls.Calls;
import io.byssus.client.calls.DispatcherClock;
import io.byssus.client.calls.LiveCalls;
import io.byssus.client.calls.NamespaceDirectory;
import io.byssus.client.calls.ResolvedNamespace;
import io.byssus.client.calls.RetriedCall;
import io.byssus.clustermap.writes.WriterSession;
import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.WriteResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends, retries and ends all writes of a client. Its state is confined to one thread, an event
 * loop of the client's connections, so a lone write passes through no more threads than a unary
 * call. Other threads post tasks to it.
 *
 * <p>Each step runs all posted tasks, sends the writes that became ready in as few messages as
 * possible, and delivers the outcomes in batches. No write has a timer of its own: one timer fires
 * when the earliest write or stream is due, and then all of them are checked.
 */
public final class WriterLoop implements LiveCalls.Call {
  private static final Logger log = LoggerFactory.getLogger(WriterLoop.class);

  /**
   * Namespaces have separate writers, because a throttled write keeps its sequence open, which
   * stops its writer's window in that shard. Shards store a row per writer, so beyond this number
   * namespaces share writers.
   */
  private static final int MAX_WRITERS = 64;

  /** The pause between two checks grows with their cost, up to a limit. */
  private static final long SWEEP_PAUSE_NANOS_PER_WRITE = 1_000;

  private static final long MAX_SWEEP_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final CallFailure DEADLINE_PASSED =
      CallFailure.local(ErrorCode.DEADLINE_PASSED, "the deadline passed");

  private final Calls calls;
  private final NamespaceDirectory directory;
  private final DispatcherClock clock;
  private final RandomGenerator writerIds;
  private final WriterInbox inbox;
  private final WriteStreams streams;
  private volatile CallFailure closed;

  // Guarded by writers.
  private final List<WriterSession> writers = new ArrayList<>();
  private int targets;

  // Confined to the loop's thread.
  private final Map<Outcomes, List<OpenWrite>> ended = new LinkedHashMap<>();
  private OpenWrite oldest;
  private OpenWrite newest;
  private long now;
  private long noSweepBefore;

  /**
   * Creates the loop. It ends when the live calls of {@code calls} are closed.
   *
   * @param thread an executor with one thread
   */
  public WriterLoop(
      Calls calls,
      NamespaceDirectory directory,
      DispatcherClock clock,
      RandomGenerator writerIds,
      ScheduledExecutorService thread) {
    this.calls = calls;
    this.directory = directory;
    this.clock = clock;
    this.writerIds = writerIds;
    this.inbox = new WriterInbox(thread, calls::now, this::step, this::sweep);
    this.streams = new WriteStreams(this, calls);
    this.noSweepBefore = calls.now();
    calls.live().begin(this);
  }

  /** Creates the target of a namespace name. Call it once for each name. */
  public WriteTarget target(String name) {
    synchronized (writers) {
      if (writers.size() < MAX_WRITERS) {
        writers.add(new WriterSession(writerIds, clock::millis));
      }
      return new WriteTarget(name, writers.get(Math.floorMod(targets++, MAX_WRITERS)));
    }
  }

  /**
   * Starts a write, from any thread. Writes of one record take effect in the order of this call.
   */
  void submit(OpenWrite write) {
    calls.live().results().add();
    if (calls.live().refusesWrites() || !inbox.post(write)) {
      write.refuse(LiveCalls.clientClosed());
      deliver(write.outcomes, List.of(write));
    }
  }

  /** Runs a task on the loop's thread, unless the client is closed. */
  void post(Runnable task) {
    inbox.post(task);
  }

  /** Ends the open writes that match, from any thread. */
  void abort(Predicate<OpenWrite> which, CallFailure failure) {
    post(() -> failAll(which, failure));
  }

  /** Ends all open and future writes, and the streams. */
  @Override
  public void abort(CallFailure failure) {
    closed = failure;
    inbox.close(() -> reset(failure));
  }

  private void reset(CallFailure failure) {
    failAll(write -> true, failure);
    streams.close();
  }

  private void failAll(Predicate<OpenWrite> which, CallFailure failure) {
    for (OpenWrite write : openWrites()) {
      if (which.test(write)) {
        fail(write, failure);
      }
    }
  }

  private List<OpenWrite> openWrites() {
    List<OpenWrite> open = new ArrayList<>();
    for (OpenWrite write = oldest; write != null; write = write.newer) {
      open.add(write);
    }
    return open;
  }

  private void step(List<Runnable> tasks) {
    now = calls.now();
    for (Runnable task : tasks) {
      runGuarded(task);
    }
    now = calls.now();
    runGuarded(streams::flush);
    if (!ended.isEmpty()) {
      ended.forEach(this::deliver);
      ended.clear();
    }
  }

  private void deliver(Outcomes outcomes, List<OpenWrite> writes) {
    outcomes.deliver(writes);
    calls.live().results().remove(writes.size());
  }

  private void runGuarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      log.error("The write loop failed; failing all open writes", e);
      reset(CallFailure.local(ErrorCode.INTERNAL_FAULT, "the write loop failed: " + e));
    }
  }

  /** The time of the current step. */
  long now() {
    return now;
  }

  /** Requests a check of all writes and streams at this time. */
  void sweepAt(long time) {
    inbox.alarmBy(time - noSweepBefore < 0 ? noSweepBefore : time);
  }

  /** Requests a step, and so a flush of the streams, at this time. */
  void flushAt(long time) {
    inbox.stepAt(time);
  }

  private void sweep() {
    List<OpenWrite> open = openWrites();
    noSweepBefore =
        now + Math.min(MAX_SWEEP_PAUSE_NANOS, open.size() * SWEEP_PAUSE_NANOS_PER_WRITE);
    streams.sweep();
    for (OpenWrite write : open) {
      if (!write.isEnded() && write.dueAt - now <= 0) {
        due(write);
      }
      if (!write.isEnded()) {
        sweepAt(write.dueAt);
      }
    }
  }

  private void due(OpenWrite write) {
    boolean retries = write.retriesWhenDue;
    write.retriesWhenDue = false;
    write.dueAt = write.deadline();
    if (write.dueAt - now <= 0) {
      fail(write, DEADLINE_PASSED);
    } else if (retries) {
      retry(write);
    }
  }

  private void retry(OpenWrite write) {
    if (write.sentOn != null) {
      write.sentOn.abandon(write);
      write.handedOver();
      attemptFailed(write, WriteStreamCall.NO_RESPONSE);
    } else if (write.stamp != null) {
      send(write);
    } else {
      resolve(write);
    }
  }

  void started(OpenWrite write) {
    write.older = newest;
    if (newest == null) {
      oldest = write;
    } else {
      newest.newer = write;
    }
    newest = write;
    sweepAt(write.dueAt);
  }

  /** Finds the namespace of a write that has its turn. */
  void resolve(OpenWrite write) {
    if (write.isEnded()) {
      return;
    }
    ResolvedNamespace known = directory.known(write.target.name);
    if (known != null) {
      write.resolved(known);
      return;
    }
    directory.resolve(
        write.target.name,
        write.terms.requestId(),
        write.deadline(),
        new RetriedCall.Outcome<>(
            found -> post(() -> write.resolved(found)),
            failure -> post(() -> fail(write, failure))));
  }

  /** Sends a copy of a write that has its stamp, at the end of this step if there is room. */
  void send(OpenWrite write) {
    if (closed == null) {
      streams.add(write);
    }
  }

  /** Notes the dispatchers' time from a response; 0 stands for none. */
  void observe(long dispatcherMillis) {
    if (dispatcherMillis != 0) {
      clock.observe(dispatcherMillis);
    }
  }

  /** Handles an acknowledgement; {@code response} is null if it consists of the position alone. */
  void acknowledged(OpenWrite write, int shard, long position, WriteResponse response) {
    CallFailure implausible = CallFailure.implausible(shard, position, write.shard);
    if (implausible != null) {
      write.handedOver();
      directory.drop(write.target.name, write.namespace);
      fail(write, implausible);
      return;
    }
    WriteResult result =
        response == null ? WriteResultCodec.logged(shard, position) : WriteResultCodec.of(response);
    retire(write);
    write.outcomes.acknowledged(write.firstSentAt, now);
    write.queue().window.acknowledged(write.sentAt, now);
    write.succeed(result);
  }

  /** Schedules another attempt of an open write that is on no stream, or ends the write. */
  void attemptFailed(OpenWrite write, CallFailure failure) {
    if (failure.knowledgeIsStale()) {
      directory.drop(write.target.name, write.namespace);
    }
    if (write.retriesAfter(failure, calls, now)) {
      sweepAt(write.dueAt);
    } else {
      fail(write, failure);
    }
  }

  private void fail(OpenWrite write, CallFailure failure) {
    if (!write.isEnded()) {
      retire(write);
      if (failure.retryable() || failure.code() == ErrorCode.DEADLINE_PASSED) {
        write.outcomes.timedOut(now);
      }
      write.fail(failure);
    }
  }

  /** Moves a write from the list of open writes to the outcomes of this step. */
  private void retire(OpenWrite write) {
    if (write.older == null) {
      oldest = write.newer;
    } else {
      write.older.newer = write.newer;
    }
    if (write.newer == null) {
      newest = write.older;
    } else {
      write.newer.older = write.older;
    }
    write.older = null;
    write.newer = null;
    ended.computeIfAbsent(write.outcomes, outcomes -> new ArrayList<>()).add(write);
  }
}
