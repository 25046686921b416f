package io.byssus.cli.imports;

import io.byssus.files.Compression;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The text of a file or a stream, {@link Compression decompressed}.
 *
 * @param reader begins after the byte-order mark
 * @param charset as the byte-order mark says; else as was asked for, else UTF-16 where every other
 *     of the first bytes is zero, else UTF-8
 */
record InputText(EncodedReader reader, Charset charset) {
  private static final int LOOKED_AT = 8;
  private static final Charset UTF_8 = StandardCharsets.UTF_8;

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
    byte[] start = peek(content);
    String hex = HexFormat.of().formatHex(start);
    FOREIGN.forEach(
        (magic, advice) -> {
          if (hex.startsWith(magic)) {
            throw new ByssusException(ErrorCode.INVALID_REQUEST, "the input is " + advice);
          }
        });
    Mark mark = Mark.of(hex);
    content.skipNBytes(mark.length());
    byte[] unmarked = start;
    Charset charset =
        mark.charset()
            .or(() -> asked.filter(named -> !named.equals(StandardCharsets.UTF_16)))
            .or(() -> unmarked(unmarked))
            .or(() -> asked)
            .orElse(UTF_8);
    return new InputText(new EncodedReader(content, charset), charset);
  }

  private static byte[] peek(InputStream content) throws IOException {
    content.mark(LOOKED_AT);
    byte[] start = content.readNBytes(LOOKED_AT);
    content.reset();
    return start;
  }

  /** Two characters below U+0100, neither of them U+0000, cannot be anything else. */
  private static Optional<Charset> unmarked(byte[] start) {
    if (start.length < 4) {
      return Optional.empty();
    }
    boolean[] zero = new boolean[4];
    for (int i = 0; i < 4; i++) {
      zero[i] = start[i] == 0;
    }
    if (Arrays.equals(zero, new boolean[] {false, true, false, true})) {
      return Optional.of(StandardCharsets.UTF_16LE);
    }
    return Arrays.equals(zero, new boolean[] {true, false, true, false})
        ? Optional.of(StandardCharsets.UTF_16BE)
        : Optional.empty();
  }

  /** A byte-order mark; of length 0 where there is none. */
  private record Mark(int length, Optional<Charset> charset) {
    static Mark of(String hex) {
      if (hex.startsWith("efbbbf")) {
        return new Mark(3, Optional.of(UTF_8));
      }
      if (hex.startsWith("fffe0000")) {
        return new Mark(4, Optional.of(Charset.forName("UTF-32LE")));
      }
      if (hex.startsWith("fffe")) {
        return new Mark(2, Optional.of(StandardCharsets.UTF_16LE));
      }
      if (hex.startsWith("feff")) {
        return new Mark(2, Optional.of(StandardCharsets.UTF_16BE));
      }
      return hex.startsWith("0000feff")
          ? new Mark(4, Optional.of(Charset.forName("UTF-32BE")))
          : new Mark(0, Optional.empty());
    }
  }
}
