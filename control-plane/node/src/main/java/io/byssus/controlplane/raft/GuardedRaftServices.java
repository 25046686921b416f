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
 * The parts of one member's JRaft node, with guards. {@link RaftTransport}, which the whole JVM
 * shares, also reads the member's credentials from here.
 */
public final class GuardedRaftServices extends DefaultJRaftServiceFactory {
  private final PeerCredentials credentials;
  private final HaltSwitch halt;
  private final UnaryOperator<RaftMetaStorage> disk;
  private final FollowerResponses responses = new FollowerResponses();
  private volatile GuardedLogStorage log;
  private volatile GuardedMetaStorage meta;

  /**
   * Guards the parts.
   *
   * @param disk stands between the guard and the real storage: nothing in a process, faults in
   *     tests
   */
  public GuardedRaftServices(
      PeerCredentials credentials, HaltSwitch halt, UnaryOperator<RaftMetaStorage> disk) {
    this.credentials = credentials;
    this.halt = halt;
    this.disk = disk;
  }

  /** The term on disk, or 0 before JRaft has opened its storage. */
  public long storedTerm() {
    return meta == null ? 0 : meta.storedTerm();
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
    meta = new GuardedMetaStorage(disk.apply(storage), halt);
    return meta;
  }
}
