package io.byssus.replayer.guard;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records what each generation is doing in a memory-mapped file, which survives any end of the
 * process without a system call. The next process counts a <em>strike</em> for each generation that
 * was in a user's class, or was filling the heap. Thread-safe.
 */
final class CrashJournal {
  static final int MAX_STRIKES = 2;
  static final Duration STRIKE_EXPIRY = Duration.ofHours(1);

  private static final Logger log = LoggerFactory.getLogger(CrashJournal.class);
  private static final int GENERATION = 0;
  private static final int CALLS = 4;
  private static final int FILLS_HEAP = 8;
  private static final int STRIKES = 12;
  private static final int STRUCK_MS = 16;
  private static final int ENTRY_BYTES = 24;
  private static final int MAX_COUNT = 127;
  private static final int FILE_BYTES = 4_096 * ENTRY_BYTES;

  private final Path file;
  private final Map<Integer, Entry> entries = new HashMap<>();
  private final Map<Integer, String> suspects = new HashMap<>();
  private ByteBuffer bytes;
  private int damagedEntries;

  /** The entry of one generation. */
  static final class Entry {
    private ByteBuffer fields;
    private int calls;

    private Entry(ByteBuffer fields) {
      this.fields = fields;
    }

    /** Counts the calls of users' classes that are in progress. */
    synchronized void addCalls(int change) {
      calls += change;
      fields.putInt(CALLS, calls);
    }

    /** Erases the evidence, and stores none from now on. Returns the stored fields. */
    private synchronized ByteBuffer detach() {
      ByteBuffer stored = fields.putInt(CALLS, 0).putInt(FILLS_HEAP, 0);
      fields = ByteBuffer.allocate(ENTRY_BYTES);
      return stored;
    }

    synchronized void setFillsHeap(boolean fills) {
      fields.putInt(FILLS_HEAP, fills ? 1 : 0);
    }
  }

  /** Reads what the previous process has left. Creates no file before it is needed. */
  CrashJournal(Path file, long nowMs) {
    this.file = file;
    for (int at = 0; Files.exists(file) && at < FILE_BYTES; at += ENTRY_BYTES) {
      load(bytes().slice(at, ENTRY_BYTES), nowMs);
    }
    if (damagedEntries > 0) {
      log.warn("Ignoring {} damaged entries in {}", damagedEntries, file);
    }
    if (!suspects.isEmpty()) {
      // The suspects explain these crashes, so the others start without strikes.
      entries.keySet().stream()
          .filter(number -> !suspects.containsKey(number))
          .forEach(this::clearStrikes);
    }
  }

  private void load(ByteBuffer fields, long nowMs) {
    if (isDamaged(fields, nowMs)) {
      damagedEntries++;
      fields.put(0, new byte[ENTRY_BYTES]);
    }
    boolean fillsHeap = fields.getInt(FILLS_HEAP) != 0;
    boolean recent = nowMs - fields.getLong(STRUCK_MS) < STRIKE_EXPIRY.toMillis();
    int strikes = recent ? fields.getInt(STRIKES) : 0;
    if (fillsHeap || fields.getInt(CALLS) != 0) {
      strikes++;
      fields.putLong(STRUCK_MS, nowMs);
    }
    fields.putInt(CALLS, 0).putInt(FILLS_HEAP, 0).putInt(STRIKES, strikes);
    if (strikes == 0) {
      fields.putInt(GENERATION, 0);
      return;
    }
    entries.put(fields.getInt(GENERATION), new Entry(fields));
    if (strikes >= MAX_STRIKES) {
      suspects.put(
          fields.getInt(GENERATION),
          "a replayer's process has ended %d times within an hour while %s"
              .formatted(
                  strikes,
                  fillsHeap
                      ? "its heap was nearly full and this definition allocated the most; give"
                          + " replayers more heap, or make the definition's records or state"
                          + " smaller"
                      : "this definition's class was running, which may be the cause; see the"
                          + " replayer's log"));
    }
  }

  /** The entries have no checksum, because the process may end between any two writes. */
  private static boolean isDamaged(ByteBuffer fields, long nowMs) {
    return Integer.compareUnsigned(fields.getInt(CALLS), MAX_COUNT) > 0
        || Integer.compareUnsigned(fields.getInt(STRIKES), MAX_COUNT) > 0
        || Integer.compareUnsigned(fields.getInt(FILLS_HEAP), 1) > 0
        || Long.compareUnsigned(fields.getLong(STRUCK_MS), nowMs + STRIKE_EXPIRY.toMillis()) > 0;
  }

  /** Why earlier crashes are blamed on a generation; empty if they are not. */
  synchronized Optional<String> suspicion(int generation) {
    return Optional.ofNullable(suspects.get(generation));
  }

  /** A generation's entry. If the file is full, the entry is not stored. */
  synchronized Entry entry(int generation) {
    return entries.computeIfAbsent(
        generation,
        number -> {
          for (int at = 0; at < FILE_BYTES; at += ENTRY_BYTES) {
            if (bytes().getInt(at + GENERATION) == 0) {
              return new Entry(bytes().slice(at, ENTRY_BYTES).putInt(GENERATION, number));
            }
          }
          return new Entry(ByteBuffer.allocate(ENTRY_BYTES));
        });
  }

  /** Forgets the strikes of a generation that is paused or removed. */
  synchronized void clearStrikes(int generation) {
    suspects.remove(generation);
    Optional.ofNullable(entries.get(generation)).ifPresent(one -> one.fields.putInt(STRIKES, 0));
  }

  /** Frees the entry of a generation that no longer exists. */
  synchronized void remove(int generation) {
    Optional.ofNullable(entries.remove(generation))
        .ifPresent(one -> one.detach().putInt(STRIKES, 0).putInt(GENERATION, 0));
  }

  /** Records that the process ends on request, whatever its generations are doing. */
  synchronized void endOrderly() {
    entries.values().forEach(Entry::detach);
  }

  private ByteBuffer bytes() {
    if (bytes == null) {
      try {
        Files.createDirectories(file.getParent());
        try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE)) {
          // A write to a sparse mapping would end the process on a full disk.
          ByteBuffer zeros = ByteBuffer.allocate((int) Math.max(0, FILE_BYTES - channel.size()));
          while (zeros.hasRemaining()) {
            channel.write(zeros, channel.size());
          }
          bytes = channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_BYTES);
        }
      } catch (IOException e) {
        log.warn(
            "Crashes cannot be blamed on a definition, because {} is unusable: {}",
            file,
            e.toString());
        bytes = ByteBuffer.allocate(FILE_BYTES);
      }
    }
    return bytes;
  }
}
