package io.byssus.client.calls;

import io.grpc.ManagedChannel;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One dispatcher: its connection, and whether it is worth trying. */
public final class Dispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

  /** For how long a dispatcher that failed is only tried where no other is left. */
  private static final long AVOIDED_NANOS = 1_000_000_000L;

  private static final long NEVER = Long.MIN_VALUE;

  private final String address;
  private final ManagedChannel channel;
  private final ClientSecurity security;
  private final LongSupplier nanoTime;

  /** The moment of the last failure; {@link #NEVER} since a call succeeded. */
  private volatile long failedAt = NEVER;

  /**
   * @param nanoTime a monotonic clock
   */
  Dispatcher(
      String address, ManagedChannel channel, ClientSecurity security, LongSupplier nanoTime) {
    this.address = address;
    this.channel = channel;
    this.security = security;
    this.nanoTime = nanoTime;
  }

  ManagedChannel channel() {
    return channel;
  }

  /** The failure that a call on this connection ended with; see {@link ClientSecurity#failed}. */
  CallFailure failure(Throwable cause, boolean sent) {
    return security.failed(address, CallFailure.of(cause, sent));
  }

  /** Whether it failed a moment ago. */
  boolean isAvoided() {
    long failed = failedAt;
    return failed != NEVER && nanoTime.getAsLong() - failed < AVOIDED_NANOS;
  }

  void succeeded() {
    security.answered();
    if (failedAt != NEVER) {
      failedAt = NEVER;
      LOG.info("dispatcher recovered address={}", address);
    }
  }

  void failed(CallFailure failure) {
    if (failedAt == NEVER) {
      LOG.info("dispatcher failed address={} reason={}", address, failure.message());
    }
    failedAt = nanoTime.getAsLong();
  }

  void close() {
    channel.shutdownNow();
  }
}
