package io.byssus.views.pipeline;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Shortens joined values of any length to 128 bits. Stored in the references of running views. */
final class Digests {
  private static final int BYTES = 16;

  private Digests() {}

  /** Returns the digest of a list of texts in hexadecimal. */
  static String of(List<String> texts) {
    Hasher hasher = Hashing.sha256().newHasher();
    texts.forEach(text -> hasher.putString(text.length() + ":" + text, StandardCharsets.UTF_8));
    return HexFormat.of().formatHex(hasher.hash().asBytes(), 0, BYTES);
  }
}
