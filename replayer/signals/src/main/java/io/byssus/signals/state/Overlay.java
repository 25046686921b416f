package io.byssus.signals.state;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import io.byssus.engine.streams.Keys;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import org.apache.kafka.streams.KeyValue;

/** Iterates over sorted entries as some buffered writes change them. A null value is a deletion. */
final class Overlay extends AbstractIterator<KeyValue<byte[], byte[]>> {
  private final PeekingIterator<Map.Entry<byte[], byte[]>> writes;
  private final PeekingIterator<KeyValue<byte[], byte[]>> stored;
  private final Comparator<byte[]> order;

  Overlay(
      NavigableMap<byte[], byte[]> writes,
      Iterator<KeyValue<byte[], byte[]>> stored,
      boolean reverse) {
    this.writes =
        Iterators.peekingIterator(
            (reverse ? writes.descendingMap() : writes).entrySet().iterator());
    this.stored = Iterators.peekingIterator(stored);
    this.order = reverse ? Keys.ORDER.reversed() : Keys.ORDER;
  }

  @Override
  protected KeyValue<byte[], byte[]> computeNext() {
    while (writes.hasNext()) {
      int sign = stored.hasNext() ? order.compare(writes.peek().getKey(), stored.peek().key) : -1;
      if (sign > 0) {
        break;
      }
      if (sign == 0) {
        stored.next();
      }
      Map.Entry<byte[], byte[]> write = writes.next();
      if (write.getValue() != null) {
        return KeyValue.pair(write.getKey(), write.getValue());
      }
    }
    return stored.hasNext() ? stored.next() : endOfData();
  }
}
