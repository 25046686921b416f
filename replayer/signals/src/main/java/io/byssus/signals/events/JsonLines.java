package io.byssus.signals.events;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.function.Predicate.not;

import io.byssus.files.Compression;
import io.byssus.files.TextBytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.util.Optional;

/**
 * An event on each line; blank lines are skipped. The text is UTF-8, or UTF-16 with a byte order
 * mark, and may be {@link Compression compressed}. Bytes that are not UTF-8 are passed on
 * unchanged, so that the event is rejected and not altered.
 */
public final class JsonLines implements HistoryFile {
  private static final int BUFFER_SIZE = 1 << 16;

  private final Reader in;
  private final boolean converts;
  private final char[] buffer = new char[BUFFER_SIZE];
  private int position;
  private int limit;
  private boolean afterReturn;
  private long line;

  /** Takes ownership of the stream. */
  public JsonLines(InputStream raw) throws IOException {
    this(raw, "");
  }

  /** As {@link #JsonLines(InputStream)}, for a file whose name may indicate its codec. */
  JsonLines(InputStream raw, String name) throws IOException {
    try {
      TextBytes text = TextBytes.of(Compression.open(raw, name));
      Optional<Charset> other = text.marked().filter(not(UTF_8::equals));
      converts = other.isPresent();
      // ISO 8859-1 maps each byte to one character and back.
      in = new InputStreamReader(text.bytes(), other.orElse(ISO_8859_1).newDecoder());
    } catch (IOException e) {
      raw.close();
      throw e;
    }
  }

  @Override
  public byte[] next() throws IOException {
    var text = new StringBuilder();
    while (true) {
      int next = read();
      boolean restOfLineEnd = afterReturn && next == '\n';
      afterReturn = next == '\r';
      if (restOfLineEnd) {
        continue;
      }
      if (next == '\n' || next == '\r' || next < 0) {
        line++;
        String event = text.toString();
        if (!event.isBlank()) {
          return event.getBytes(converts ? UTF_8 : ISO_8859_1);
        }
        if (next < 0) {
          return null;
        }
        text.setLength(0);
      } else if (text.length() < MOST_EVENT_BYTES) {
        text.append((char) next);
      }
    }
  }

  private int read() throws IOException {
    if (position >= limit) {
      position = 0;
      limit = in.read(buffer);
    }
    return limit < 0 ? -1 : buffer[position++];
  }

  /** The number of the line that {@link #next} returned last, from 1. */
  public long line() {
    return line;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
