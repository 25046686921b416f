package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.byssus.clustermap.PeerCredentials;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What one member's JRaft node is built from: the usual parts, with guards. Also the way by which
 * {@link VoteGatedRpcFactory}, which the whole JVM shares, finds the gate of the member that it
 * makes a client for.
 */
public final class GuardedRaftServices extends DefaultJRaftServiceFactory {
  private final VoteGate gate;
  private final PeerCredentials credentials;
  private final HaltSwitch halt;
  private final UnaryOperator<RaftMetaStorage> disk;
  private final FollowerResponses responses = new FollowerResponses();
  private volatile GuardedLogStorage log;

  /**
   * Guards the parts.
   *
   * @param disk stands between the guard and the real storage: nothing in a process, faults in
   *     tests
   */
  public GuardedRaftServices(
      VoteGate gate,
      PeerCredentials credentials,
      HaltSwitch halt,
      UnaryOperator<RaftMetaStorage> disk) {
    this.gate = gate;
    this.credentials = credentials;
    this.halt = halt;
    this.disk = disk;
  }

  VoteGate gate() {
    return gate;
  }

  PeerCredentials credentials() {
    return credentials;
  }

  HaltSwitch halt() {
    return halt;
  }

  boolean hasOpenedLog() {
    return log != null && log.isLoaded();
  }

  FollowerResponses responses() {
    return responses;
  }

  long firstLogIndex() {
    return log.getFirstLogIndex();
  }

  /** The id of the last entry in the log; empty if it has none. */
  Optional<LogId> lastLogId() {
    return Optional.ofNullable(log.getEntry(log.getLastLogIndex())).map(LogEntry::getId);
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    log = new GuardedLogStorage(uri, options, halt);
    return log;
  }

  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    RaftMetaStorage storage = super.createRaftMetaStorage(uri, options);
    return new GuardedMetaStorage(disk.apply(storage), gate, halt);
  }
}
