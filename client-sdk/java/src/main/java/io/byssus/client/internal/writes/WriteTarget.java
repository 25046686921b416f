package io.byssus.client.internal.writes;

import io.byssus.client.calls.ResolvedNamespace;
import io.byssus.clustermap.writes.RecordOrder;
import io.byssus.clustermap.writes.WriterSession;

/**
 * What the writes of one client to one namespace name share.
 *
 * <p>The writer of a name never changes: the next write of a record fences a late copy of the
 * previous one only if both have the same writer.
 */
public final class WriteTarget {
  final String name;
  final WriterSession writer;
  final RecordOrder order;
  final Queue single;
  final Queue bulk;

  /** The id of the only namespace that may be written; 0: whichever has the name. */
  private final int requiredId;

  /** Identifies a queue. Single writes have their own, so they pass a streamed writer's backlog. */
  static final class Queue {
    /** Applies only to the queue of streamed writes. */
    final BulkWindow window = new BulkWindow();
  }

  WriteTarget(String name, WriterSession writer) {
    this(name, writer, new RecordOrder(), new Queue(), new Queue(), 0);
  }

  private WriteTarget(
      String name,
      WriterSession writer,
      RecordOrder order,
      Queue single,
      Queue bulk,
      int requiredId) {
    this.name = name;
    this.writer = writer;
    this.order = order;
    this.single = single;
    this.bulk = bulk;
    this.requiredId = requiredId;
  }

  /** Returns a view of this target whose writes are accepted only by the namespace with this id. */
  public WriteTarget requiringId(int id) {
    if (id < 1) {
      throw new IllegalArgumentException("namespaceId must be at least 1, got " + id);
    }
    return new WriteTarget(name, writer, order, single, bulk, id);
  }

  /** The namespace that a write is sent for. The dispatcher checks its id against the name. */
  ResolvedNamespace addressee(ResolvedNamespace found) {
    return requiredId == 0 ? found : found.withId(requiredId);
  }
}
