package io.byssus.runtime;

import io.byssus.runtime.config.HostPort;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;

/** A listening socket for HTTP, and the one thread that serves all of its connections. */
public final class HttpListener implements AutoCloseable {
  private static final int PROBE_SECONDS = 15;
  private static final int PROBES = 3;

  private final HostPort address;
  private final ChannelGroup channels;
  private final EventLoopGroup thread;

  private HttpListener(HostPort address, ChannelGroup channels, EventLoopGroup thread) {
    this.address = address;
    this.channels = channels;
    this.thread = thread;
  }

  /**
   * Binds the port; port 0 takes any free one.
   *
   * @param name the name of the thread
   * @param pipeline adds the handlers to each new connection
   * @throws IOException if the port is taken or the address is not this machine's
   */
  public static HttpListener start(String name, HostPort listen, Consumer<SocketChannel> pipeline)
      throws IOException {
    var thread =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    // Ending the thread does not reliably close its connections.
    ChannelGroup channels = new DefaultChannelGroup(thread.next(), true);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(thread)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_REUSEADDR, true)
            // Ends a silent stream whose client has vanished, after about a minute.
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), PROBE_SECONDS)
            .childOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), PROBE_SECONDS)
            .childOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel connection) {
                    channels.add(connection);
                    pipeline.accept(connection);
                  }
                })
            .bind(listen.toSocketAddress())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      end(thread);
      throw new IOException(
          "cannot listen on " + listen + ": " + bound.cause().getMessage(), bound.cause());
    }
    int port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    channels.add(bound.channel());
    return new HttpListener(listen.withPort(port), channels, thread);
  }

  /** The listen address, with the real port. */
  public HostPort address() {
    return address;
  }

  /** Closes the port and all connections. */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly();
    end(thread);
    PortRelease.await(address);
  }

  private static void end(EventLoopGroup thread) {
    thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
