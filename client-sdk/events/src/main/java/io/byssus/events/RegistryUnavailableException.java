package io.byssus.events;

/**
 * A Schema Registry did not supply a schema, for a reason that is not the record's fault. The
 * caller must read the record again later; it must not set it aside.
 */
public final class RegistryUnavailableException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The message names the registry and the reason. */
  public RegistryUnavailableException(String url, String reason) {
    super("Schema Registry " + url + " " + reason);
  }
}
