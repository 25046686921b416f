package io.byssus.mergequeue.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The output of a check: its beginning and end in memory, and a copy in a file. Thread-safe. */
final class CheckOutput {
  static final int HEAD_BYTES = 32 << 10;
  static final int TAIL_BYTES = 480 << 10;

  private static final Logger log = LoggerFactory.getLogger(CheckOutput.class);
  private static final long MAX_COPY_BYTES = 256L << 20;
  private static final int MAX_LINE_CHARS = 200;

  /** Color codes and other control characters, which the reader's terminal would interpret. */
  private static final Pattern CONTROL =
      Pattern.compile("\\e\\[[0-?]*[ -/]*[@-~]|[\\p{Cc}&&[^\\n\\t]]");

  private final OutputStream copy;
  private final ByteArrayOutputStream head = new ByteArrayOutputStream();
  private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
  private long total;
  private boolean copyFailed;

  /** The caller closes {@code copy}. */
  CheckOutput(OutputStream copy) {
    this.copy = copy;
  }

  void append(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    append(bytes, bytes.length);
  }

  synchronized void append(byte[] chunk, int length) {
    int toHead = Math.min(length, HEAD_BYTES - head.size());
    head.write(chunk, 0, toHead);
    tail.write(chunk, toHead, length - toHead);
    if (tail.size() > 2 * TAIL_BYTES) {
      byte[] bytes = tail.toByteArray();
      tail.reset();
      tail.write(bytes, bytes.length - TAIL_BYTES, TAIL_BYTES);
    }
    try {
      if (total < MAX_COPY_BYTES && !copyFailed) {
        copy.write(chunk, 0, length);
      }
    } catch (IOException e) {
      copyFailed = true;
      log.warn("Failed to write a check's log file; the stored log is not affected", e);
    }
    total += length;
  }

  /** Returns the kept output as printable text, with a line in place of what was omitted. */
  synchronized String text() {
    ByteArrayOutputStream kept = new ByteArrayOutputStream();
    kept.writeBytes(head.toByteArray());
    int length = Math.min(tail.size(), TAIL_BYTES);
    long omitted = total - head.size() - length;
    if (omitted > 0) {
      kept.writeBytes(("\n[" + omitted + " bytes omitted]\n").getBytes(UTF_8));
    }
    kept.write(tail.toByteArray(), tail.size() - length, length);
    // A replacement character takes three bytes, which would triple binary output.
    String text = kept.toString(UTF_8).replace('\uFFFD', '?').replaceAll("\r\n?", "\n");
    return CONTROL.matcher(text).replaceAll("");
  }

  /** Returns the last line that is not blank, shortened for a status line. */
  String lastLine() {
    String text = text().stripTrailing();
    String last = text.substring(text.lastIndexOf('\n') + 1).strip().replace('\t', ' ');
    return last.length() <= MAX_LINE_CHARS ? last : last.substring(0, MAX_LINE_CHARS) + "…";
  }
}
