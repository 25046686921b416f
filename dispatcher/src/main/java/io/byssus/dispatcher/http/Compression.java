package io.byssus.dispatcher.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The content encodings of one request and its response: gzip or identity. */
final class Compression {
  private static final String GZIP = "gzip";
  private static final String IDENTITY = "identity";
  private static final int MIN_COMPRESSED_BYTES = 1 << 10;
  private static final int BUFFER_BYTES = 8 << 10;

  private final HttpExchange exchange;
  private final String prefix;
  private final String requestEncoding;
  private final boolean gzipAccepted;

  /** Reads the request's headers, whose names have the prefix {@code connect-} for a stream. */
  Compression(HttpExchange exchange, String prefix) {
    this.exchange = exchange;
    this.prefix = prefix;
    requestEncoding =
        exchange.header(prefix + "content-encoding").orElse(IDENTITY).toLowerCase(Locale.ROOT);
    String accepted = exchange.header(prefix + "accept-encoding").orElse(requestEncoding);
    // Connect defines the list as ordered by preference, without quality values.
    gzipAccepted =
        Stream.of(accepted.toLowerCase(Locale.ROOT).replace(" ", "").split(",", -1))
            .filter(encoding -> encoding.equals(GZIP) || encoding.equals(IDENTITY))
            .findFirst()
            .orElse(IDENTITY)
            .equals(GZIP);
    exchange.responseHeaders().set(prefix + "accept-encoding", GZIP);
  }

  /** Throws a {@link ByssusException} if the request's encoding is not supported. */
  void checkRequest() {
    if (!isRequestCompressed() && !requestEncoding.equals(IDENTITY)) {
      throw new ByssusException(
          ErrorCode.NOT_SUPPORTED,
          "the encoding '" + requestEncoding + "' is not supported; use gzip or identity");
    }
  }

  boolean isRequestCompressed() {
    return requestEncoding.equals(GZIP);
  }

  /** Decodes a request's message, and throws a {@link ByssusException} if it is too large. */
  ByteString decompress(ByteString message) {
    if (!isRequestCompressed() || message.isEmpty()) {
      return message;
    }
    try (InputStream in = new GZIPInputStream(message.newInput(), BUFFER_BYTES)) {
      byte[] plain = in.readNBytes(HttpConnection.MAX_BODY_BYTES + 1);
      if (plain.length > HttpConnection.MAX_BODY_BYTES) {
        throw HttpConnection.tooLarge();
      }
      return UnsafeByteOperations.unsafeWrap(plain);
    } catch (IOException e) {
      throw ByssusException.invalid("request", "is not valid gzip data: " + e.getMessage());
    }
  }

  /** Declares that the response is compressed, if the client accepts that. */
  void announce() {
    if (gzipAccepted) {
      exchange.responseHeaders().set(prefix + "content-encoding", GZIP);
    }
  }

  boolean appliesTo(ByteString message) {
    return gzipAccepted && message.size() >= MIN_COMPRESSED_BYTES;
  }

  /** Encodes a whole response, and sets its header. */
  ByteString compressBody(ByteString body) {
    if (!appliesTo(body)) {
      return body;
    }
    announce();
    return gzip(body);
  }

  static ByteString gzip(ByteString plain) {
    ByteString.Output compressed = ByteString.newOutput();
    try (OutputStream out = new FastGzip(compressed)) {
      plain.writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteString();
  }

  private static final class FastGzip extends GZIPOutputStream {
    FastGzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES);
      def.setLevel(Deflater.BEST_SPEED);
    }
  }
}
