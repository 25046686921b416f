package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The resumable pass over all keys of a partition that removes the data of forgotten users. */
final class Scrub {
  /** While it exists, all keys are scrubbed; holds the next key, and whether to start again. */
  private static final byte[] SCRUB = {(byte) 0xFE};

  private final PartitionStore store;
  private boolean running;

  Scrub(PartitionStore store) {
    this.store = store;
    this.running = store.get(SCRUB) != null;
  }

  boolean isRunning() {
    return running;
  }

  /** Starts a pass, or another one after the current pass. */
  void request() {
    save(running ? Encoder.getBytes(ByteBuffer.wrap(store.get(SCRUB))) : KeyState.PREFIX, running);
  }

  /** Scrubs at least one key, and more while it may. Returns whether the pass has ended. */
  boolean advance(Consumer<byte[]> scrubKey, BooleanSupplier mayContinue) {
    ByteBuffer saved = ByteBuffer.wrap(store.get(SCRUB));
    byte[] next = Encoder.getBytes(saved);
    do {
      byte[] found = store.firstKey(next, null);
      if (found == null) {
        save(saved.get() == 1 ? KeyState.PREFIX : null, false);
        return true;
      }
      byte[] key = KeyState.keyOf(found);
      scrubKey.accept(key);
      next = Keys.afterPrefix(KeyState.headKey(key));
    } while (mayContinue.getAsBoolean());
    save(next, saved.get() == 1);
    return false;
  }

  private void save(byte[] next, boolean again) {
    running = next != null;
    store.put(
        SCRUB, running ? new Encoder().putBytes(next).putByte(again ? 1 : 0).toBytes() : null);
  }
}
