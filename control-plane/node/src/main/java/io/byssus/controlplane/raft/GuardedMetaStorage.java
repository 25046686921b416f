package io.byssus.controlplane.raft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.EnumOutter.ErrorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import java.util.function.BooleanSupplier;

/**
 * Stores term and vote, or halts the member. JRaft only logs a failure to store a new term, and the
 * member would continue in a term that it loses at a restart.
 *
 * <p>The node is put into its error state, in which it neither requests nor grants votes, and the
 * caller gets an exception. The {@link HaltFence} discards responses that were in flight.
 */
final class GuardedMetaStorage implements RaftMetaStorage {
  private final RaftMetaStorage storage;
  private final HaltSwitch halt;
  private NodeImpl node;
  private volatile long storedTerm;

  GuardedMetaStorage(RaftMetaStorage storage, HaltSwitch halt) {
    this.storage = storage;
    this.halt = halt;
  }

  /** The term on disk. After a failed write, {@link #getTerm} can be higher. */
  long storedTerm() {
    return storedTerm;
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    node = options.getNode();
    if (!storage.init(options)) {
      return false;
    }
    storedTerm = storage.getTerm();
    return true;
  }

  @Override
  public boolean setTerm(long term) {
    return stored(() -> storage.setTerm(term), "term " + term);
  }

  @Override
  public boolean setVotedFor(PeerId vote) {
    return stored(() -> storage.setVotedFor(vote), "the vote for " + vote);
  }

  @Override
  public boolean setTermAndVotedFor(long term, PeerId vote) {
    return stored(
        () -> storage.setTermAndVotedFor(term, vote), "term " + term + " and vote '" + vote + "'");
  }

  private boolean stored(BooleanSupplier store, String what) {
    Throwable cause = null;
    try {
      if (store.getAsBoolean()) {
        storedTerm = storage.getTerm();
        return true;
      }
    } catch (RuntimeException | Error e) {
      cause = e;
    }
    String message = what + " could not be stored";
    halt.halt(HaltReason.VOTE_NOT_STORED, message, cause);
    node.onError(new RaftException(ErrorType.ERROR_TYPE_META, RaftError.EIO, "%s", message));
    throw new IllegalStateException(message, cause);
  }

  @Override
  public long getTerm() {
    return storage.getTerm();
  }

  @Override
  public PeerId getVotedFor() {
    return storage.getVotedFor();
  }

  @Override
  public void shutdown() {
    storage.shutdown();
  }
}
