package io.byssus.dispatcher.http;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the requests of one connection and writes their responses, one request at a time. Except
 * for {@link #execute}, its methods run on the port's thread.
 *
 * <p>A timer runs whenever the connection waits for the client: for headers, for a body, or for the
 * client to read. The connection keeps reading during a response, to notice a disconnection.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
  static final int MAX_LINE_BYTES = 4 << 10;
  static final int MAX_HEADER_BYTES = 16 << 10;
  static final int MAX_BODY_BYTES = Limits.MAX_GRPC_MESSAGE_BYTES;

  private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

  /** Each sent slice restarts the timer, so a slow client can read a large response. */
  private static final int SLICE_BYTES = 64 << 10;

  /** The codec remembers each request that has no response yet. */
  private static final int MAX_IGNORED_REQUESTS = 16;

  private final SocketChannel channel;
  private final PortLimits limits;
  private final Consumer<HttpExchange> routes;

  private HttpRequest request;

  /** Null unless a body is being received. */
  private ByteString.Output body;

  /** Null unless a response is in progress. */
  private HttpExchange exchange;

  private Future<?> timer;
  private int reservedBytes;
  private int unsentSlices;
  private int ignoredRequests;
  private boolean keepAlive = true;

  /** Whether the client may be sending something that is discarded. */
  private boolean discarding;

  HttpConnection(SocketChannel channel, PortLimits limits, Consumer<HttpExchange> routes) {
    this.channel = channel;
    this.limits = limits;
    this.routes = routes;
  }

  /** Closes a connection without waiting until TLS has sent its last message. */
  static void abort(Channel connection) {
    if (connection.isOpen()) {
      connection.pipeline().firstContext().close();
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    restartTimer();
    limits.opened(channel);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    stopTimer();
    endExchange();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    log.debug("HTTP connection failed: peer={}", channel.remoteAddress(), cause);
    abort(channel);
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, HttpObject message)
      throws IOException {
    if (!channel.isActive()) {
      return;
    }
    if (message instanceof HttpRequest head) {
      readHead(head);
    }
    if (body != null && message.decoderResult().isFailure()) {
      refuseMalformed(message.decoderResult().cause());
    }
    if (body != null && message instanceof HttpContent content) {
      readContent(content);
    }
  }

  private void readHead(HttpRequest head) {
    if (exchange != null || !keepAlive) {
      // A client that pipelines must repeat the requests that a closed connection did not answer.
      keepAlive = false;
      discarding = true;
      if (++ignoredRequests > MAX_IGNORED_REQUESTS) {
        abort(channel);
      }
      return;
    }
    request = head;
    body = ByteString.newOutput();
    keepAlive = head.protocolVersion().equals(HttpVersion.HTTP_1_1) && HttpUtil.isKeepAlive(head);
    restartTimer();
    if (head.decoderResult().isFailure()) {
      return;
    }
    if (HttpUtil.getContentLength(head, 0L) > MAX_BODY_BYTES) {
      refuse(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, tooLarge());
    } else if (HttpUtil.is100ContinueExpected(head)) {
      channel.writeAndFlush(
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
  }

  private void readContent(HttpContent content) throws IOException {
    int bytes = content.content().readableBytes();
    if (reservedBytes + bytes > MAX_BODY_BYTES) {
      refuse(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE, tooLarge());
    } else if (!limits.reserveRequest(reservedBytes, bytes)) {
      refuse(
          HttpResponseStatus.TOO_MANY_REQUESTS,
          new ByssusException(
              ErrorCode.OVERLOADED,
              "the HTTP requests in progress have reached this dispatcher's limit of "
                  + limits.maxBytes()
                  + " bytes; retry later"));
    } else {
      reservedBytes += bytes;
      content.content().readBytes(body, bytes);
      if (content instanceof LastHttpContent) {
        routes.accept(startExchange(body.toByteString()));
      }
    }
  }

  /** The error for a body that exceeds the limit, before or after decompression. */
  static ByssusException tooLarge() {
    return ByssusException.invalid(
        "request", "must be at most " + MAX_BODY_BYTES + " bytes of JSON; send smaller requests");
  }

  private void refuseMalformed(Throwable cause) {
    if (cause instanceof TooLongFrameException) {
      refuse(
          HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
          ByssusException.invalid(
              "headers",
              "must be at most %s bytes, and the request line at most %s bytes"
                  .formatted(MAX_HEADER_BYTES, MAX_LINE_BYTES)));
    } else {
      refuse(
          HttpResponseStatus.BAD_REQUEST,
          ByssusException.invalid("request", "is not valid HTTP/1.1; gRPC uses another port"));
    }
  }

  private void refuse(HttpResponseStatus status, ByssusException reason) {
    keepAlive = false;
    discarding = true;
    ConnectErrors.respond(startExchange(ByteString.EMPTY), status, reason);
  }

  private HttpExchange startExchange(ByteString content) {
    stopTimer();
    body = null;
    limits.exchangeStarted(channel);
    Optional<SslHandler> tls = Optional.ofNullable(channel.pipeline().get(SslHandler.class));
    exchange =
        new HttpExchange(
            this,
            request,
            content,
            new HttpExchange.Peer(
                channel.remoteAddress(),
                channel.localAddress(),
                tls.map(handler -> handler.engine().getSession())));
    return exchange;
  }

  private void endExchange() {
    limits.releaseRequest(reservedBytes);
    reservedBytes = 0;
    if (exchange != null) {
      exchange.context().close();
      exchange = null;
      limits.exchangeEnded(channel);
    }
  }

  /** Runs a task on the port's thread, unless the connection is closed by then. */
  void execute(Runnable task) {
    try {
      channel
          .eventLoop()
          .execute(
              () -> {
                if (channel.isActive()) {
                  task.run();
                }
              });
    } catch (RejectedExecutionException e) {
      log.debug("Dropping a response, because the HTTP port is closed", e);
    }
  }

  void writeWhole(HttpResponse head, ByteString content) {
    HttpUtil.setKeepAlive(head, keepAlive);
    if (!head.status().equals(HttpResponseStatus.NOT_MODIFIED)) {
      HttpUtil.setContentLength(head, content.size());
    }
    channel.write(head);
    writeLast(content);
  }

  void writeHead(HttpResponse head) {
    HttpUtil.setKeepAlive(head, keepAlive);
    // For HTTP/1.0, the end of the connection ends the response.
    HttpUtil.setTransferEncodingChunked(
        head, request.protocolVersion().equals(HttpVersion.HTTP_1_1));
    channel.writeAndFlush(head);
  }

  void write(ByteString part, Runnable sent) {
    writeSlices(part);
    flush(
        new DefaultHttpContent(Unpooled.EMPTY_BUFFER),
        () -> {
          if (unsentSlices == 0) {
            stopTimer();
          }
          sent.run();
        });
  }

  void writeLast(ByteString part) {
    writeSlices(part);
    flush(LastHttpContent.EMPTY_LAST_CONTENT, this::responseSent);
  }

  private void writeSlices(ByteString part) {
    restartTimer();
    limits.queued(channel, part.size());
    for (int from = 0; from < part.size(); from += SLICE_BYTES) {
      ByteString slice = part.substring(from, Math.min(part.size(), from + SLICE_BYTES));
      int bytes = slice.size();
      unsentSlices++;
      channel
          .write(new DefaultHttpContent(Unpooled.wrappedBuffer(slice.asReadOnlyByteBuffer())))
          .addListener(
              written -> {
                unsentSlices--;
                limits.sent(channel, bytes);
                restartTimer();
              });
    }
  }

  private void flush(HttpContent marker, Runnable sent) {
    channel
        .writeAndFlush(marker)
        .addListener(
            written -> {
              if (written.isSuccess()) {
                sent.run();
              } else {
                abort(channel);
              }
            });
  }

  private void responseSent() {
    endExchange();
    restartTimer();
    if (discarding) {
      // Closing with unread input would reset the connection, and could destroy the response.
      channel.shutdownOutput();
    } else if (!keepAlive) {
      channel.close();
    }
  }

  private void restartTimer() {
    stopTimer();
    if (channel.isActive()) {
      long nanos = limits.clientTimeout().toNanos();
      timer = channel.eventLoop().schedule(() -> abort(channel), nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void stopTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
