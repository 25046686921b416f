package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.InvalidProtocolBufferException;
import io.byssus.clustermap.ClusterImage;
import io.byssus.controlplane.state.ChangeHistory;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.Decision;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.runtime.membership.WatchedMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The control plane's state on this member, fed by Raft: applies committed commands through {@link
 * ControlPlaneStateMachine} and publishes what comes out.
 *
 * <p>JRaft calls the {@code on…} methods from one thread of its own. None of them throws: JRaft
 * would go on waiting for an entry that is never applied, and nobody would know. What cannot be
 * applied halts the member by name, and JRaft is told, so that a leader steps down.
 */
public final class ReplicatedState extends StateMachineAdapter implements WatchedMap {
  private static final Logger log = LoggerFactory.getLogger(ReplicatedState.class);
  private static final String SNAPSHOT_FILE = "state";

  private final HaltSwitch halt;
  private final ChangeHistory history;
  private final List<Runnable> changeListeners = new CopyOnWriteArrayList<>();
  private final List<LongConsumer> leadershipListeners = new CopyOnWriteArrayList<>();
  private final AtomicLong appliedIndex = new AtomicLong();
  private final AtomicLong appliedSinceSnapshot = new AtomicLong();
  private volatile ControlPlaneState state = ControlPlaneState.initial();
  private volatile long leaderTerm;
  private volatile long raftLeaderTerm;
  private volatile Optional<String> recovery = Optional.empty();
  private volatile LogId lastSnapshot = new LogId();

  /**
   * An empty state.
   *
   * @param historyChanges how many changes are kept for watchers that were away
   */
  public ReplicatedState(HaltSwitch halt, int historyChanges) {
    this.halt = halt;
    this.history = new ChangeHistory(historyChanges, 0);
  }

  public ControlPlaneState state() {
    return state;
  }

  @Override
  public ClusterImage image() {
    return state.image();
  }

  /** Each change is one revision. */
  @Override
  public Optional<Step> stepFrom(long revision) {
    return history.after(revision).map(changes -> new Step(revision + changes.size(), changes));
  }

  /** The term that this member leads; 0 where it does not. */
  public long leaderTerm() {
    return leaderTerm;
  }

  /** Like {@link #leaderTerm}, but set as soon as Raft reports the election. */
  long raftLeaderTerm() {
    return raftLeaderTerm;
  }

  /** Withholds leadership from all other parts until {@link #recovered}. */
  public void recovering(String progress) {
    recovery = Optional.of("the control plane is recovering from a lost majority: " + progress);
  }

  /** The progress of a recovery from a lost majority; empty if none is running. */
  public Optional<String> recovery() {
    return recovery;
  }

  /** Whether Raft has elected this member, and its whole log is applied, during a recovery. */
  public boolean leadsRecovery() {
    return recovery.isPresent() && raftLeaderTerm != 0;
  }

  public synchronized void recovered() {
    recovery = Optional.empty();
    tellLeadership(raftLeaderTerm);
  }

  public ChangeHistory history() {
    return history;
  }

  /** The last log entry of the snapshot that was loaded or written last. */
  LogId lastSnapshot() {
    return lastSnapshot;
  }

  public long appliedIndex() {
    return appliedIndex.get();
  }

  /** The commands applied since a snapshot was last loaded or attempted. */
  public long appliedSinceSnapshot() {
    return appliedSinceSnapshot.get();
  }

  /** Calls back after each change, on JRaft's thread: must be quick and not throw. */
  @Override
  public void onChange(Runnable listener) {
    changeListeners.add(listener);
  }

  /**
   * Calls back with the term that this member begins to lead, before {@link #leaderTerm} says so;
   * or with 0 when it has stopped to. Calls back at once if this member already leads.
   */
  public synchronized void onLeadership(LongConsumer listener) {
    leadershipListeners.add(listener);
    if (leaderTerm != 0) {
      listener.accept(leaderTerm);
    }
  }

  @Override
  public void onApply(Iterator entries) {
    while (entries.hasNext()) {
      Outcome outcome;
      try {
        outcome = apply(entries);
      } catch (Throwable e) {
        String message =
            "the Raft log entry at index " + entries.getIndex() + " cannot be applied: " + e;
        halt.halt(HaltReason.APPLY_FAILED, message, e);
        entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "%s", message));
        return;
      }
      if (entries.done() instanceof Proposal proposal) {
        proposal.applied(outcome);
      }
      entries.next();
    }
  }

  private Outcome apply(Iterator entries) throws InvalidProtocolBufferException {
    if (halt.state().isPresent()) {
      throw new IllegalStateException("the member has halted");
    }
    ControlCommand command = ControlCommand.parseFrom(entries.getData().duplicate());
    ControlPlaneState before = state;
    Decision decision = ControlPlaneStateMachine.decide(before, command);
    if (decision instanceof Decision.Replaced replaced) {
      publish(replaced.state(), () -> history.restart(replaced.state().image().revision()));
    } else {
      ControlPlaneState after = ControlPlaneStateMachine.replay(before, decision.changes());
      publish(after, () -> history.add(after.image().revision(), decision.changes().map()));
    }
    appliedIndex.set(entries.getIndex());
    appliedSinceSnapshot.incrementAndGet();
    return new Outcome(decision, state);
  }

  /** The history first: who sees the new revision must find its changes. */
  private void publish(ControlPlaneState after, Runnable keepHistory) {
    if (after == state) {
      return;
    }
    keepHistory.run();
    state = after;
    changeListeners.forEach(Runnable::run);
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    Status status = Status.OK();
    // Also after a failure, which JRaft's timer retries.
    appliedSinceSnapshot.set(0);
    try {
      StateFile.write(Path.of(writer.getPath(), SNAPSHOT_FILE), state.toSnapshot());
      if (!writer.addFile(SNAPSHOT_FILE)) {
        throw new IOException("the Raft library refused to add the state file to the snapshot");
      }
      lastSnapshot = lastIncluded(writer.getCurrentMeta());
    } catch (IOException | RuntimeException e) {
      log.error(
          "Failed to write a Raft snapshot; will retry. Check the disk of the data directory", e);
      // JRaft stops the node on EIO. With any other code, it keeps its log and continues.
      status = new Status(RaftError.EAGAIN, "a snapshot could not be written: %s", e);
    }
    done.run(status);
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      ControlPlaneState loaded =
          ControlPlaneState.of(StateFile.read(Path.of(reader.getPath(), SNAPSHOT_FILE)));
      publish(loaded, () -> history.restart(loaded.image().revision()));
      lastSnapshot = lastIncluded(reader.load());
      appliedIndex.set(lastSnapshot.getIndex());
      appliedSinceSnapshot.set(0);
      log.info("Loaded a Raft snapshot: revision={}", loaded.image().revision());
      return true;
    } catch (IOException | RuntimeException e) {
      halt.halt(HaltReason.SNAPSHOT_UNREADABLE, "a snapshot cannot be read: " + e, e);
      return false;
    }
  }

  private static LogId lastIncluded(SnapshotMeta snapshot) {
    return new LogId(snapshot.getLastIncludedIndex(), snapshot.getLastIncludedTerm());
  }

  @Override
  public void onLeaderStart(long term) {
    log.info("This member is now the control-plane leader: term={}", term);
    tellLeadership(term);
  }

  @Override
  public void onLeaderStop(Status status) {
    log.info("Lost leadership: reason={}", status);
    tellLeadership(0);
  }

  /** Nobody may act as leader before the parts are prepared for it, nor after they were told. */
  private synchronized void tellLeadership(long term) {
    raftLeaderTerm = term;
    if (recovery.isPresent()) {
      return;
    }
    if (term == 0) {
      leaderTerm = 0;
    }
    leadershipListeners.forEach(listener -> listener.accept(term));
    leaderTerm = term;
  }

  @Override
  public void onError(RaftException error) {
    // Of the log's errors, only those of reads arrive here first.
    HaltReason reason =
        switch (error.getType()) {
          case ERROR_TYPE_META -> HaltReason.VOTE_NOT_STORED;
          case ERROR_TYPE_SNAPSHOT -> HaltReason.DISK_FAILED;
          default -> HaltReason.RAFT_FAILED;
        };
    halt.halt(reason, error.getType() + ": " + error.getStatus(), error);
    tellLeadership(0);
  }
}
