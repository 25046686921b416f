package io.byssus.model;

import io.grpc.Metadata;

/** What calls carry beside their messages. */
public final class CallHeaders {
  /** The id of a request, the same through every hop; both ways. */
  public static final Metadata.Key<String> REQUEST_ID =
      Metadata.Key.of("x-request-id", Metadata.ASCII_STRING_MARSHALLER);

  /** How critical a call is: sheddable, default or critical; anything else counts as default. */
  public static final Metadata.Key<String> CRITICALITY =
      Metadata.Key.of("x-byssus-criticality", Metadata.ASCII_STRING_MARSHALLER);

  /** Present where a dispatcher passes a read on that a namespace's quota has been charged for. */
  public static final Metadata.Key<String> PAID =
      Metadata.Key.of("x-byssus-paid", Metadata.ASCII_STRING_MARSHALLER);

  /** Lets an isolated dispatcher refuse the call, because the client will try another one. */
  public static final Metadata.Key<String> FAILOVER =
      Metadata.Key.of("x-byssus-failover", Metadata.ASCII_STRING_MARSHALLER);

  /** Holds {@code Bearer TOKEN}. */
  public static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** The principal for which a dispatcher forwards a call. It is recorded, and grants nothing. */
  public static final Metadata.Key<String> CALLER =
      Metadata.Key.of("x-byssus-caller", Metadata.ASCII_STRING_MARSHALLER);

  /** The name under which quotas count a client without an identity; see {@link CallerNames}. */
  public static final Metadata.Key<String> CALLER_NAME =
      Metadata.Key.of("x-byssus-caller-name", Metadata.ASCII_STRING_MARSHALLER);

  /** An opaque token with the positions of a client's writes; both ways. */
  public static final Metadata.Key<String> SESSION =
      Metadata.Key.of("x-byssus-session", Metadata.ASCII_STRING_MARSHALLER);

  /** Identifies the attempts of one write; the response repeats it. */
  public static final Metadata.Key<String> IDEMPOTENCY_KEY =
      Metadata.Key.of("idempotency-key", Metadata.ASCII_STRING_MARSHALLER);

  private static final int MOST_ID_CHARACTERS = 64;

  /** A lookup, because branches on the random digits of an id are often mispredicted. */
  private static final boolean[] ID_CHARACTERS = new boolean[128];

  static {
    for (char c = 0; c < ID_CHARACTERS.length; c++) {
      ID_CHARACTERS[c] = Character.isLetterOrDigit(c) || "._:/-".indexOf(c) >= 0;
    }
  }

  private CallHeaders() {}

  /** Whether a request may have this id: 1 to 64 of A-Z, a-z, 0-9 and {@code . _ : / -}. */
  public static boolean isRequestId(String id) {
    for (int i = 0; i < id.length(); i++) {
      char c = id.charAt(i);
      if (c >= ID_CHARACTERS.length || !ID_CHARACTERS[c]) {
        return false;
      }
    }
    return !id.isEmpty() && id.length() <= MOST_ID_CHARACTERS;
  }
}
