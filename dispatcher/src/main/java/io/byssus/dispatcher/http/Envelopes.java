package io.byssus.dispatcher.http;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import java.nio.ByteBuffer;

/** The framing of Connect streams: one byte of flags, a big-endian length of four, the message. */
final class Envelopes {
  private static final int PREFIX_BYTES = 5;
  private static final int COMPRESSED = 1;
  private static final int END_OF_STREAM = 2;

  private Envelopes() {}

  /**
   * Returns the single message of a request, decompressed.
   *
   * @throws ByssusException if the body is not exactly one valid envelope
   */
  static ByteString open(ByteString body, Compression compression) {
    if (body.size() < PREFIX_BYTES
        || body.substring(1, PREFIX_BYTES).asReadOnlyByteBuffer().getInt()
            != body.size() - PREFIX_BYTES) {
      throw ByssusException.invalid(
          "request",
          "must be exactly one envelope: a zero byte, the length of the JSON message in 4 bytes"
              + " (big-endian), and the message");
    }
    int flags = Byte.toUnsignedInt(body.byteAt(0));
    ByteString message = body.substring(PREFIX_BYTES);
    if (flags == COMPRESSED && compression.isRequestCompressed()) {
      return compression.decompress(message);
    }
    if (flags != 0) {
      throw ByssusException.invalid(
          "request",
          "has the envelope flags "
              + flags
              + "; they must be 0, or 1 with 'Connect-Content-Encoding: gzip'");
    }
    return message;
  }

  static ByteString message(ByteString json, Compression compression) {
    return compression.appliesTo(json)
        ? envelope(COMPRESSED, Compression.gzip(json))
        : envelope(0, json);
  }

  static ByteString end(JsonObject result) {
    return envelope(END_OF_STREAM, ByteString.copyFromUtf8(result.toString()));
  }

  private static ByteString envelope(int flags, ByteString message) {
    ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES).put((byte) flags).putInt(message.size());
    return ByteString.copyFrom(prefix.flip()).concat(message);
  }
}
