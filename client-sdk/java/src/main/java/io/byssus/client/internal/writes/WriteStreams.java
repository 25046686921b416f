package io.byssus.client.internal.writes;

import io.byssus.client.calls.Calls;
import io.byssus.client.calls.Dispatcher;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The write streams of a client: one {@code MultiWrite} per dispatcher. Confined to the thread of
 * the {@link WriterLoop}.
 */
final class WriteStreams {

  private final WriterLoop loop;
  private final Calls calls;
  private final Map<Dispatcher, WriteStreamCall> open = new LinkedHashMap<>();

  /** The dispatcher for the first attempts of this step. */
  private Dispatcher current;

  /** The dispatcher that responded last. */
  private Dispatcher responsive;

  WriteStreams(WriterLoop loop, Calls calls) {
    this.loop = loop;
    this.calls = calls;
  }

  /** Queues a write. Steps use the dispatchers in turn, and a retry prefers another dispatcher. */
  void add(OpenWrite write) {
    if (write.dispatcher != null) {
      stream(calls.dispatchers().pick(write.dispatcher), write).add(write);
      return;
    }
    if (current == null) {
      current = calls.dispatchers().pick(null);
    }
    WriteStreamCall stream = stream(current, write);
    if (!stream.isOpen() && responsive != null) {
      // The stream opens in the background, so that a hanging dispatcher delays no first attempt.
      WriteStreamCall other = open.get(responsive);
      stream = other != null && other.isOpen() ? other : stream;
    }
    stream.add(write);
  }

  private WriteStreamCall stream(Dispatcher dispatcher, OpenWrite write) {
    return open.computeIfAbsent(
        dispatcher,
        absent -> new WriteStreamCall(loop, this, dispatcher, calls.attemptNanos(), write));
  }

  void responded(Dispatcher dispatcher) {
    responsive = dispatcher;
  }

  void remove(WriteStreamCall stream) {
    open.values().remove(stream);
  }

  /** Sends the queued writes, as far as the windows allow. */
  void flush() {
    current = null;
    open.values().forEach(WriteStreamCall::flush);
  }

  /** Ends the streams that are silent or idle. */
  void sweep() {
    List.copyOf(open.values()).forEach(WriteStreamCall::sweep);
  }

  void close() {
    List.copyOf(open.values()).forEach(WriteStreamCall::close);
  }
}
