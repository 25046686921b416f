package io.byssus.changes.namespace;

import static io.byssus.changes.namespace.ModelShard.ABSENT;
import static io.byssus.changes.namespace.NamespaceCaptureModel.KEYS;
import static io.byssus.changes.namespace.NamespaceCaptureModel.SHARDS;

import io.byssus.changes.namespace.ModelShard.Change;
import io.byssus.changes.namespace.NamespaceCaptureModel.Offset;
import io.byssus.changes.namespace.NamespaceCaptureModel.Request;
import java.util.List;

/** The source task of {@link NamespaceCaptureModel}. Each step is one Kafka transaction. */
final class ModelTask {
  /** The keys {@code [from, to)} of the shard that is being copied, read at a position. */
  private record Chunk(int from, int to, int position) {}

  private final NamespaceCaptureModel model;
  private final int id;
  private final int[] positions = new int[SHARDS];
  private boolean first;
  private Request request;
  private int begin;
  private int shard = SHARDS;
  private int nextKey;
  private Chunk chunk;

  ModelTask(NamespaceCaptureModel model) {
    this.model = model;
    id = model.id;
    Offset stored = model.offset;
    if (stored != null && canResume(stored)) {
      System.arraycopy(stored.positions(), 0, positions, 0, SHARDS);
      return;
    }
    for (int s = 0; s < SHARDS; s++) {
      positions[s] = position(s, NamespaceRule.LINEARIZABLE_START);
    }
    first = true;
    model.snapshotStarts(positions);
    open(Request.COPY);
  }

  private boolean canResume(Offset stored) {
    for (int s = 0; s < SHARDS; s++) {
      if (isLost(s, stored.positions()[s])) {
        return false;
      }
    }
    return !(stored.snapshot() && model.keeps(NamespaceRule.SNAPSHOT_AFTER_CRASH))
        && !(stored.id() != id && model.keeps(NamespaceRule.SNAPSHOT_AFTER_NEW_ID));
  }

  private boolean isLost(int s, int after) {
    return after < model.shards.get(s).lost && model.keeps(NamespaceRule.SNAPSHOT_AFTER_GAP);
  }

  private int position(int s, NamespaceRule linearizable) {
    return model.keeps(linearizable) ? model.shards.get(s).end() : model.replica(s, 0);
  }

  boolean isIdle() {
    for (int s = 0; s < SHARDS; s++) {
      if (positions[s] < model.shards.get(s).end()) {
        return false;
      }
    }
    return request == null && model.requests.isEmpty() && id == model.id;
  }

  /** Returns false if the task has failed. */
  boolean step() {
    int s = model.random.nextInt(SHARDS);
    if (id != model.id || isLost(s, positions[s])) {
      return false;
    }
    if (model.random.nextBoolean()) {
      follow(s);
    } else if (request == null && !model.requests.isEmpty()) {
      open(model.requests.peek());
    } else if (request != null && shard == SHARDS) {
      finish();
    } else if (request != null && chunk == null) {
      readChunk();
    }
    model.offset = new Offset(id, positions.clone(), first);
    return true;
  }

  private void open(Request next) {
    request = next;
    begin = model.topicEnd;
    shard = 0;
    nextKey = 0;
  }

  private void finish() {
    if (request.watermark() == null) {
      model.endOfSnapshot(begin);
    } else {
      model.watermark(request);
    }
    if (!first) {
      model.requests.remove();
    }
    first = false;
    request = null;
  }

  private void readChunk() {
    if (request.watermark() != null) {
      chunk = new Chunk(KEYS, KEYS, position(shard, NamespaceRule.LINEARIZABLE_WATERMARK));
    } else {
      int atLeast = model.keeps(NamespaceRule.CHUNK_NOT_BEHIND_CHANGES) ? positions[shard] : 0;
      int to = model.random.nextInt(nextKey, KEYS) + 1;
      chunk = new Chunk(nextKey, to, model.replica(shard, atLeast));
    }
    boolean empty = request.watermark() == null;
    for (int key = chunk.from; key < chunk.to; key++) {
      empty &= model.shards.get(shard).revision(chunk.position, key) == ABSENT;
    }
    if (!model.keeps(
        empty ? NamespaceRule.EMPTY_CHUNK_WAITS : NamespaceRule.CHANGES_BEFORE_CHUNK)) {
      emitChunk();
    } else {
      emitChunkIfReached(shard, positions[shard]);
    }
  }

  private void follow(int s) {
    ModelShard log = model.shards.get(s);
    int until = Math.min(model.replica(s, 0), positions[s] + 1 + model.random.nextInt(4));
    List<Change> page = log.changes(Math.max(positions[s], log.lost), until);
    for (Change change : page) {
      if (model.keeps(NamespaceRule.CHUNK_BEFORE_LATER_CHANGES)) {
        emitChunkIfReached(s, change.position() - 1);
      }
      model.change(s, change);
    }
    if (until > positions[s] || !model.keeps(NamespaceRule.POSITION_NEVER_DECREASES)) {
      positions[s] = until;
    }
    emitChunkIfReached(s, positions[s]);
  }

  private void emitChunkIfReached(int s, int emitted) {
    if (chunk != null && s == shard && emitted >= chunk.position) {
      emitChunk();
    }
  }

  private void emitChunk() {
    for (int key = chunk.from; key < chunk.to; key++) {
      int revision = model.shards.get(shard).revision(chunk.position, key);
      if (revision != ABSENT) {
        model.row(shard, key, revision);
      }
    }
    nextKey = chunk.to % KEYS;
    shard += chunk.to / KEYS;
    chunk = null;
  }
}
