package io.byssus.signals.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.byssus.engine.streams.Keys;

/** An aggregate that needs an entry with the count of each different input. */
public abstract class Counted extends Aggregate {
  final Counts counts;
  final byte[] prefix;

  Counted(Counts counts, byte[] prefix) {
    this.counts = counts;
    this.prefix = prefix;
  }

  @Override
  public final void add(byte[] position, String input, String replaced) {
    count(input, 1);
    if (replaced != null) {
      count(replaced, -1);
    }
  }

  @Override
  public final byte[] remove(byte[] position, String input) {
    count(input, -1);
    return null;
  }

  /** Changes a count. It can be negative until the counts of a merged session are added. */
  public final void count(String given, long change) {
    String input = given;
    byte[] stored = counts.get(key(input));
    String other = stored == null ? otherForm(input) : null;
    if (other != null) {
      stored = counts.get(key(other));
      input = stored == null ? input : other;
    }
    byte[] key = key(input);
    long before = stored == null ? 0 : Keys.number(stored);
    if (before + change == 0) {
      counts.delete(key);
    } else {
      counts.put(key, Keys.of(before + change));
    }
    changed(input, before, before + change);
  }

  /** Another JSON text of an input's value, whose entry it shares; null if there is none. */
  String otherForm(String input) {
    return null;
  }

  /** The key of an input's count. */
  byte[] key(String input) {
    return Keys.concat(prefix, input.getBytes(UTF_8));
  }

  /** The input of a count with this key, in any session. */
  public String input(byte[] key) {
    return new String(key, prefix.length, key.length - prefix.length, UTF_8);
  }

  abstract void changed(String input, long before, long after);
}
