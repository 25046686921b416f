package io.byssus.storage.sort;

import java.util.Arrays;

/** A key and a value. Neither array may be changed. */
public record Row(byte[] key, byte[] value) {
  int compareKey(Row other) {
    return Arrays.compareUnsigned(key, other.key);
  }
}
