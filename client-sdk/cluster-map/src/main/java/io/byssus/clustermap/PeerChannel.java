package io.byssus.clustermap;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The connection to a process of a cluster. All connections are made here, so that each notices a
 * peer that is gone, and finds one that is back:
 *
 * <ul>
 *   <li>A peer that is silent for 10 s is asked for a sign of life, and given up after another 2 s.
 *       On Linux a connection also ends when the peer's host acknowledges nothing for 2 s.
 *   <li>That holds without calls too: else a connection whose peer falls silent before its first
 *       word would stay for ever, and so would the calls that wait for it.
 *   <li>An attempt to connect ends after 2 s too, so that a call has time to try another peer.
 *   <li>gRPC looks for a lost peer after ever longer waits, up to two minutes, and fails calls
 *       meanwhile. A call that finds it waiting has it look at once.
 *   <li>After its certificates have changed, new calls use a new connection. Open calls continue.
 * </ul>
 */
public final class PeerChannel extends ManagedChannel {
  /**
   * How long a peer may be silent. gRPC allows no less than 10 s; processes of every release accept
   * a question every 5 s, and close the connections of those that ask more often.
   */
  public static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

  private static final Duration SIGN_OF_LIFE = Duration.ofSeconds(2);
  private static final long LOOK_AGAIN_NANOS = Duration.ofMillis(100).toNanos();

  private final ManagedChannel channel;
  private final LongSupplier nanoTime;
  private final AtomicLong lookAgainAt;
  private final Supplier<Object> certificates;
  private final AtomicReference<Object> connectedWith;

  PeerChannel(ManagedChannel channel, Supplier<Object> certificates, LongSupplier nanoTime) {
    this.certificates = certificates;
    this.connectedWith = new AtomicReference<>(certificates.get());
    this.channel = channel;
    this.nanoTime = nanoTime;
    this.lookAgainAt = new AtomicLong(nanoTime.getAsLong());
  }

  /**
   * A connection, opened by its first call.
   *
   * @param address host:port, or [host]:port for an IPv6 address
   * @param settings says what else holds for it
   */
  public static PeerChannel open(
      String address, PeerCredentials credentials, Consumer<NettyChannelBuilder> settings) {
    // The brackets of an IPv6 address may not stand in the path of a URI.
    String target = "dns:///" + address.replace("[", "%5B").replace("]", "%5D");
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(target, credentials.grpc())
            .intercept(credentials.interceptors())
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) SIGN_OF_LIFE.toMillis())
            .keepAliveTime(KEEP_ALIVE.toNanos(), TimeUnit.NANOSECONDS)
            .keepAliveTimeout(SIGN_OF_LIFE.toNanos(), TimeUnit.NANOSECONDS)
            .keepAliveWithoutCalls(true);
    settings.accept(builder);
    return new PeerChannel(builder.build(), credentials::version, System::nanoTime);
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    Object current = certificates.get();
    if (connectedWith.get() != current && connectedWith.getAndSet(current) != current) {
      channel.enterIdle();
    }
    lookForPeer();
    return channel.newCall(method, options);
  }

  /** Has a connection that waits before it looks for its peer again look at once. */
  public void lookForPeer() {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      long now = nanoTime.getAsLong();
      long from = lookAgainAt.get();
      if (now - from >= 0 && lookAgainAt.compareAndSet(from, now + LOOK_AGAIN_NANOS)) {
        channel.resetConnectBackoff();
      }
    }
  }

  @Override
  public ConnectivityState getState(boolean requestConnection) {
    return channel.getState(requestConnection);
  }

  @Override
  public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {
    channel.notifyWhenStateChanged(source, callback);
  }

  @Override
  public void resetConnectBackoff() {
    channel.resetConnectBackoff();
  }

  @Override
  public void enterIdle() {
    channel.enterIdle();
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  @Override
  public ManagedChannel shutdown() {
    channel.shutdown();
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    channel.shutdownNow();
    return this;
  }

  @Override
  public boolean isShutdown() {
    return channel.isShutdown();
  }

  @Override
  public boolean isTerminated() {
    return channel.isTerminated();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
    return channel.awaitTermination(timeout, unit);
  }
}
