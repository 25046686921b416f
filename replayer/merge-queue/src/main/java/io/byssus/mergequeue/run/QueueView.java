package io.byssus.mergequeue.run;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.byssus.mergequeue.state.MergeQueueState;
import io.byssus.mergequeue.state.QueueStateMachine;
import io.byssus.proto.mergequeue.v1.Action;
import io.byssus.proto.mergequeue.v1.Candidate;
import io.byssus.proto.mergequeue.v1.Change;
import java.util.List;

/**
 * The state of a queue after some event, for many threads; what follows from it is computed once.
 */
final class QueueView {
  private final QueueStateMachine machine;
  private final long nextOffset;
  private final Supplier<List<Action>> actions;
  private final Supplier<ByteString> digest;

  /**
   * @param state which nobody changes any more
   * @param nextOffset of the event that comes after it
   */
  QueueView(MergeQueueState state, long nextOffset) {
    this.machine = new QueueStateMachine(state);
    this.nextOffset = nextOffset;
    this.actions = Suppliers.memoize(machine::actions);
    this.digest = Suppliers.memoize(machine.state()::digest);
  }

  MergeQueueState state() {
    return machine.state();
  }

  long nextOffset() {
    return nextOffset;
  }

  List<Action> actions() {
    return actions.get();
  }

  /** How often the branch itself has failed its checks since it last passed them. */
  int tipFailures() {
    Candidate tip = state().candidates().get(state().queue().getTip().getName());
    return tip == null ? 0 : tip.getFailed();
  }

  List<Change> order() {
    return machine.order();
  }

  ByteString digest() {
    return digest.get();
  }
}
