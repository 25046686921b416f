package io.byssus.cli.signals;

import io.byssus.signals.values.PastValues;
import java.util.Optional;

/** The stored items of an Aggregate's generation, by group key. Thread-safe. */
interface ItemStore {
  PastValues.Items of(String key);

  /** Whether a key has an item of any time. */
  boolean has(String key);

  /** Any key that has an item. */
  Optional<String> anyKey();
}
