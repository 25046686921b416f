package io.byssus.runtime.node;

import java.security.Security;

/**
 * Shortens the caches of host name lookups. By default, the JVM and gRPC each keep an address for
 * 30 seconds, so a peer that restarts with a new address can be unreachable for a minute.
 */
final class NameCaches {
  private static final String SECONDS = "2";
  private static final String FOUND = "networkaddress.cache.ttl";
  private static final String NOT_FOUND = "networkaddress.cache.negative.ttl";
  private static final String JDK_NOT_FOUND_SECONDS = "10";

  private NameCaches() {}

  /** Call this before the JVM's first lookup. Values that the operator has set are kept. */
  static void shorten() {
    String seconds = Security.getProperty(FOUND);
    if (seconds == null) {
      seconds = System.getProperty(FOUND, System.getProperty("sun.net.inetaddr.ttl", SECONDS));
      Security.setProperty(FOUND, seconds);
    }
    // gRPC reads a system property of the same name.
    System.setProperty(FOUND, System.getProperty(FOUND, seconds));
    if (JDK_NOT_FOUND_SECONDS.equals(Security.getProperty(NOT_FOUND))) {
      Security.setProperty(NOT_FOUND, SECONDS);
    }
  }
}
