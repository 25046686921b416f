package io.byssus.sinks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.byssus.runtime.secrets.Secrets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Computes the header {@code webhook-signature} of Standard Webhooks. */
final class Signer {
  /** A shell command that prints a new secret. */
  static final String COMMAND = "echo whsec_$(openssl rand -base64 32)";

  private static final String PREFIX = "whsec_";
  private static final int MIN_KEY_BYTES = 24;

  private final List<HashFunction> keys;

  /**
   * Parses a secret file.
   *
   * @throws IllegalArgumentException if it is invalid; the message has no part of the text
   */
  Signer(String file, String text) {
    List<String> lines = text.lines().map(String::strip).filter(it -> !it.isEmpty()).toList();
    if (lines.isEmpty() || lines.size() > 2) {
      throw invalid(file);
    }
    keys = lines.stream().map(line -> key(file, line)).toList();
  }

  private static HashFunction key(String file, String line) {
    String encoded =
        Secrets.register(line.substring(line.startsWith(PREFIX) ? PREFIX.length() : 0));
    byte[] key;
    try {
      key = Base64.getDecoder().decode(encoded);
    } catch (IllegalArgumentException namesACharacterOfTheSecret) {
      throw invalid(file);
    }
    if (key.length < MIN_KEY_BYTES) {
      throw invalid(file);
    }
    return Hashing.hmacSha256(key);
  }

  private static IllegalArgumentException invalid(String file) {
    return new IllegalArgumentException(
        "secret file "
            + file
            + " must have one or two lines, each with whsec_ and at least 24 bytes in Base64;"
            + " create one with: "
            + COMMAND);
  }

  /** One signature for each secret. */
  String sign(Message message, long epochSecond) {
    String head = message.id() + "." + epochSecond + ".";
    byte[] payload = message.payload().toByteArray();
    return keys.stream()
        .map(key -> key.newHasher().putString(head, UTF_8).putBytes(payload).hash().asBytes())
        .map(signature -> "v1," + Base64.getEncoder().encodeToString(signature))
        .collect(Collectors.joining(" "));
  }
}
