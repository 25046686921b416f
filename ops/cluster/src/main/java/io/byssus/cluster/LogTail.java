package io.byssus.cluster;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the end of a process's log for an error report. */
public final class LogTail {
  private static final int MAX_BYTES = 256 * 1024;
  private static final int MAX_FRAMES = 2;
  private static final Pattern FRAME = Pattern.compile("\t+(at |\\.\\.\\. \\d+ ).*");

  private LogTail() {}

  /**
   * Returns at most {@code lines} lines, or an empty string if the log does not exist. Only the top
   * frames of each exception are included, so that a stack trace does not displace its message.
   */
  public static String read(Path log, int lines) {
    if (!Files.exists(log)) {
      return "";
    }
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      long length = file.length();
      byte[] tail = new byte[(int) Math.min(MAX_BYTES, length)];
      file.seek(length - tail.length);
      file.readFully(tail);
      List<String> kept = new ArrayList<>();
      int frames = 0;
      for (String line : new String(tail, StandardCharsets.UTF_8).lines().toList()) {
        frames = FRAME.matcher(line).matches() ? frames + 1 : 0;
        if (frames <= MAX_FRAMES) {
          kept.add(line);
        }
      }
      return String.join("\n", kept.subList(Math.max(0, kept.size() - lines), kept.size()));
    } catch (IOException e) {
      return "(" + log + " cannot be read: " + e.getMessage() + ")";
    }
  }
}
