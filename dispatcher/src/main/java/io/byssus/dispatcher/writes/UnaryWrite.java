package io.byssus.dispatcher.writes;

import io.byssus.clustermap.reads.CallDeadline;
import io.byssus.model.ByssusException;
import io.byssus.model.Stamps;
import io.byssus.proto.kv.v1.WriteOptions;
import io.byssus.proto.kv.v1.WriteResponse;
import io.byssus.proto.log.v1.Write;
import io.byssus.runtime.CallCriticality;
import io.byssus.runtime.RequestId;
import java.util.concurrent.CompletableFuture;

/** Runs a unary write as an entry with one write. */
public final class UnaryWrite implements WriteResults {
  private final WriteAnswers answers;
  private final CompletableFuture<WriteResponse> response = new CompletableFuture<>();

  private UnaryWrite(WriteAnswers answers) {
    this.answers = answers;
  }

  /**
   * Starts a write. Cancelling the future gives it up, unless the log has it already.
   *
   * @throws ByssusException OVERLOADED if there is no memory for it
   */
  public static CompletableFuture<WriteResponse> start(
      WriteParts parts, WriteIntent intent, CallDeadline deadline) {
    int bytes = intent.write().getSerializedSize();
    WriteOptions options = intent.options();
    UnaryWrite call = new UnaryWrite(parts.answers);
    StreamWrites writes = new StreamWrites(parts, call, false);
    OpenEntry.Queue queue = new OpenEntry.Queue(intent.namespace(), false);
    OpenEntry entry = new OpenEntry(writes, queue, options.getNamespaceId(), deadline);
    Write content = intent.write();
    entry.idempotencyKey = IdempotencyKey.CURRENT.get();
    if (entry.idempotencyKey != null) {
      if (options.hasStamp()) {
        throw IdempotencyKey.invalid("cannot be combined with options.stamp; omit one of them");
      }
      content = content.toBuilder().setKeepOutcome(true).build();
    }
    OpenWrite write =
        new OpenWrite(
            entry,
            0,
            bytes,
            RequestId.current().orElse(""),
            content,
            intent.batch(),
            options.hasStamp() ? Stamps.toLog(options.getStamp()) : null,
            0);
    int attributed = parts.mayThrottle(intent.namespace()) ? bytes : 0;
    if (attributed > 0) {
      parts.budget.checkShare(writes.caller, bytes, CallCriticality.current());
    }
    parts.budget.take(bytes, CallCriticality.current());
    parts.budget.attribute(writes.caller, attributed);
    call.response.whenComplete(
        (response, failure) -> {
          write.end();
          parts.budget.giveBack(bytes);
          parts.budget.attribute(writes.caller, -attributed);
        });
    writes.take(entry);
    return call.response;
  }

  @Override
  public void logged(long number, int bytes, int shard, long position) {
    response.complete(answers.logged(shard, position));
  }

  @Override
  public void applied(long number, int bytes, WriteResponse applied) {
    response.complete(applied);
  }

  @Override
  public void failed(long number, int bytes, ByssusException error) {
    response.completeExceptionally(error);
  }
}
