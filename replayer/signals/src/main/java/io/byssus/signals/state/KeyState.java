package io.byssus.signals.state;

import io.byssus.engine.streams.Encoder;
import io.byssus.engine.streams.Keys;
import io.byssus.signals.state.Section.Entry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.streams.KeyValue;

/**
 * The state of one user or join key during one {@link Step}: a small head, and sections of entries.
 *
 * <pre>
 * 0xFF, key length (4), key                                     the head
 * 0xFF, key length (4), key, epoch (4), section (1), entry key  an entry
 * </pre>
 *
 * No UTF-8 text begins with 0xFF, so these keys share a store with those of {@link LegacyRow}s.
 */
final class KeyState {
  static final byte[] PREFIX = {(byte) 0xFF};

  private static final int VERSION = 1;
  private static final int KEY_START = PREFIX.length + Integer.BYTES;

  /** Prefixes of entries that remain to be deleted. This section belongs to no epoch. */
  private static final int GARBAGE = -1;

  /** The user or join key. */
  final String key;

  /** The time that the sent results reflect; {@link Long#MIN_VALUE} if it was unknown. */
  long reachedMs;

  /** When the key's timer is due; {@link Step#NEVER} if it has none. */
  long timerMs = Step.NEVER;

  /** See {@link LegacyRow#sealedMs}. */
  long sealedMs = Long.MIN_VALUE;

  /** The time of the last request to forget the user that this state reflects. */
  long forgottenMs = Long.MIN_VALUE;

  /** The hash of the {@link LegacyRow} whose events this state contains. */
  long rowHash;

  /** A number whose meaning the {@link Rules} define; initially 0. */
  long counter;

  private final WriteBuffer store;
  private final byte[] headKey;
  private final byte[] storedHead;
  private final Map<Integer, Section> sections = new TreeMap<>();
  private int epoch;

  /**
   * Reads the head.
   *
   * @param nowMs the initial {@link #reachedMs} if the key is new
   */
  KeyState(PartitionStore entries, byte[] key, long nowMs) {
    this.key = new String(key, StandardCharsets.UTF_8);
    this.store = new WriteBuffer(entries);
    this.headKey = headKey(key);
    this.storedHead = entries.get(headKey);
    this.reachedMs = nowMs;
    if (storedHead != null) {
      read(ByteBuffer.wrap(storedHead));
    }
  }

  static byte[] headKey(byte[] key) {
    return ByteBuffer.allocate(KEY_START + key.length)
        .put(PREFIX)
        .putInt(key.length)
        .put(key)
        .array();
  }

  /** The user or join key to which a key in the store belongs. */
  static byte[] keyOf(byte[] storeKey) {
    int length = ByteBuffer.wrap(storeKey).getInt(PREFIX.length);
    return Arrays.copyOfRange(storeKey, KEY_START, KEY_START + length);
  }

  boolean isNew() {
    return storedHead == null;
  }

  /** A section, by a number from 0 to 127 that the {@link Rules} choose. */
  Section section(int number) {
    return sections.computeIfAbsent(number, n -> new Section(store, prefix(n), null, null));
  }

  /** Makes all entries invisible at once; {@link #collectGarbage} deletes them. */
  void clear() {
    discard(epochPrefix(epoch));
    epoch++;
    counter = 0;
    sealedMs = Long.MIN_VALUE;
    sections.keySet().removeIf(number -> number != GARBAGE);
  }

  /** Has {@link #collectGarbage} delete the entries whose keys in the store have a prefix. */
  void discard(byte[] storePrefix) {
    byte[] suffix = Arrays.copyOfRange(storePrefix, headKey.length, storePrefix.length);
    section(GARBAGE).put(suffix, storePrefix);
  }

  /** Deletes discarded entries, as far as the step's budget allows. */
  void collectGarbage(Step step) {
    Section garbage = section(GARBAGE);
    Entry range;
    while ((range = garbage.first()) != null && !step.mustYield()) {
      byte[] end = Keys.afterPrefix(Keys.concat(headKey, range.key()));
      byte[] last = null;
      List<KeyValue<byte[], byte[]>> page = store.page(range.value(), end, false, step.remaining());
      for (KeyValue<byte[], byte[]> entry : page) {
        if (Keys.less(entry.key, end)) {
          store.put(entry.key, null);
          step.spend(0);
          last = entry.key;
        }
      }
      if (last == null) {
        garbage.delete(range.key());
      } else {
        garbage.put(range.key(), Keys.after(last));
      }
    }
  }

  /** Whether any entry is left, including garbage. */
  boolean hasEntries() {
    return sections.values().stream().anyMatch(section -> section.first() != null);
  }

  /** Writes the entries and the head. */
  void commit() {
    Encoder head = new Encoder().putByte(VERSION).putInt(epoch);
    head.putLong(reachedMs).putLong(timerMs).putLong(sealedMs);
    head.putLong(forgottenMs).putLong(rowHash).putLong(counter);
    sections.forEach((number, section) -> section.writeBounds(number, head));
    byte[] bytes = head.toBytes();
    if (!Arrays.equals(bytes, storedHead)) {
      store.put(headKey, bytes);
    }
    store.flush();
  }

  /** Writes the deletions of a key that has no entries left, and deletes its head. */
  void commitEmpty() {
    if (!isNew()) {
      store.put(headKey, null);
    }
    store.flush();
  }

  private void read(ByteBuffer head) {
    int version = head.get();
    if (version != VERSION) {
      throw new IllegalStateException(
          "the stored state has format version "
              + version
              + " and was written by a newer release; upgrade this replayer");
    }
    epoch = head.getInt();
    reachedMs = head.getLong();
    timerMs = head.getLong();
    sealedMs = head.getLong();
    forgottenMs = head.getLong();
    rowHash = head.getLong();
    counter = head.getLong();
    while (head.hasRemaining()) {
      int number = head.get();
      sections.put(
          number,
          new Section(store, prefix(number), Encoder.getBytes(head), Encoder.getBytes(head)));
    }
  }

  private byte[] prefix(int section) {
    return Keys.concat(epochPrefix(section == GARBAGE ? -1 : epoch), new byte[] {(byte) section});
  }

  private byte[] epochPrefix(int number) {
    return ByteBuffer.allocate(headKey.length + Integer.BYTES).put(headKey).putInt(number).array();
  }
}
