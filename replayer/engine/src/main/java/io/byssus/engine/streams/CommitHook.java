package io.byssus.engine.streams;

import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.ProcessorNode;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.internals.AbstractStoreBuilder;
import org.apache.kafka.streams.state.internals.CacheFlushListener;
import org.apache.kafka.streams.state.internals.CachedStateStore;

/**
 * Lets a processor write to its stores and topics just before each commit, within the transaction.
 * Kafka Streams offers that only to caches, so this is a cached store without data. See decision
 * 0078.
 */
public final class CommitHook implements StateStore, CachedStateStore<Void, Void> {
  private final String name;
  private InternalProcessorContext<?, ?> context;
  private Runnable action;
  private ProcessorNode<?, ?, ?, ?> processor;
  private boolean open;

  private CommitHook(String name) {
    this.name = name;
  }

  /** A processor that is connected to this store gets the hook from {@code getStateStore}. */
  public static StoreBuilder<CommitHook> builder(String store) {
    return new AbstractStoreBuilder<Void, Void, CommitHook>(store, null, null, Time.SYSTEM) {
      @Override
      public CommitHook build() {
        return new CommitHook(store);
      }
    }.withLoggingDisabled();
  }

  /**
   * Sets the action, until the task is closed or becomes a standby. The action can forward records
   * as the calling processor.
   */
  public void beforeCommit(Runnable next) {
    processor = context.currentNode();
    action = next;
  }

  @Override
  public void init(StateStoreContext opened, StateStore root) {
    context = (InternalProcessorContext<?, ?>) opened;
    opened.register(root, (key, value) -> {});
    open = true;
  }

  @Override
  public void flushCache() {
    if (action == null) {
      return;
    }
    ProcessorRecordContext before = context.recordContext();
    // As in a punctuation: changelog records need a timestamp.
    context.setRecordContext(
        new ProcessorRecordContext(
            context.currentSystemTimeMs(), -1, -1, null, new RecordHeaders()));
    ProcessorNode<?, ?, ?, ?> running = context.currentNode();
    context.setCurrentNode(processor);
    try {
      action.run();
    } finally {
      context.setCurrentNode(running);
      context.setRecordContext(before);
    }
  }

  @Override
  public void clearCache() {
    action = null;
  }

  @Override
  public boolean setFlushListener(CacheFlushListener<Void, Void> listener, boolean sendOldValues) {
    return false;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean persistent() {
    return false;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public void close() {
    action = null;
    open = false;
  }
}
