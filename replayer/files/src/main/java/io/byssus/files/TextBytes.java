package io.byssus.files;

import static org.apache.commons.io.ByteOrderMark.UTF_16BE;
import static org.apache.commons.io.ByteOrderMark.UTF_16LE;
import static org.apache.commons.io.ByteOrderMark.UTF_32BE;
import static org.apache.commons.io.ByteOrderMark.UTF_32LE;
import static org.apache.commons.io.ByteOrderMark.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Optional;
import org.apache.commons.io.input.BOMInputStream;

/**
 * The bytes of a text file after its byte-order mark.
 *
 * @param marked the encoding that the mark names
 */
public record TextBytes(InputStream bytes, Optional<Charset> marked) {
  /** Reads the start of a stream, which {@link #bytes} then owns. */
  public static TextBytes of(InputStream in) throws IOException {
    BOMInputStream bytes =
        BOMInputStream.builder()
            .setInputStream(in)
            .setByteOrderMarks(UTF_8, UTF_16LE, UTF_16BE, UTF_32LE, UTF_32BE)
            .get();
    return new TextBytes(
        bytes, Optional.ofNullable(bytes.getBOMCharsetName()).map(Charset::forName));
  }
}
