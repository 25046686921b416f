package io.byssus.cli.imports;

import io.byssus.files.Compression;
import io.byssus.files.TextBytes;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The text of a file or a stream, {@link Compression decompressed}.
 *
 * @param reader begins after the byte-order mark
 * @param charset as the byte-order mark says; otherwise as requested, or UTF-8
 */
record InputText(EncodedReader reader, Charset charset) {
  private static final int LOOKED_AT = 8;

  /** Formats that people give by mistake, by their first bytes, and what to do. */
  private static final Map<String, String> FOREIGN = new LinkedHashMap<>();

  static {
    FOREIGN.put(
        "504b0304", "an Excel workbook or a ZIP archive; save it as CSV UTF-8, or unpack it");
    FOREIGN.put("d0cf11e0", "an old Excel workbook; save it as CSV UTF-8");
    FOREIGN.put("425a68", "compressed with bzip2; pipe it through bzcat");
    FOREIGN.put("fd377a585a00", "compressed with xz; pipe it through xzcat");
    FOREIGN.put("50415231", "a Parquet file; remove --format, and decompress it if it is gzipped");
  }

  /**
   * Opens an input.
   *
   * @param name of the file, or empty
   * @param asked the encoding where no byte-order mark names another
   */
  static InputText open(InputStream in, String name, Optional<Charset> asked) throws IOException {
    InputStream content = Compression.open(in, name);
    String hex = HexFormat.of().formatHex(peek(content));
    FOREIGN.forEach(
        (magic, advice) -> {
          if (hex.startsWith(magic)) {
            throw new ByssusException(ErrorCode.INVALID_REQUEST, "the input is " + advice);
          }
        });
    TextBytes text = TextBytes.of(content);
    Optional<Charset> named = text.marked().or(() -> asked);
    if (named.isEmpty() && hex.matches("(..)?00.*")) {
      throw new ByssusException(
          ErrorCode.INVALID_REQUEST,
          "the input is not UTF-8 text; save it as UTF-8, or import it with --encoding UTF-16"
              + (hex.startsWith("00") ? "BE" : "LE"));
    }
    Charset charset = named.orElse(StandardCharsets.UTF_8);
    return new InputText(new EncodedReader(text.bytes(), charset), charset);
  }

  private static byte[] peek(InputStream content) throws IOException {
    content.mark(LOOKED_AT);
    byte[] start = content.readNBytes(LOOKED_AT);
    content.reset();
    return start;
  }
}
