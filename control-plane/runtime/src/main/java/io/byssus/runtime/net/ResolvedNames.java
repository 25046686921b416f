package io.byssus.runtime.net;

import io.byssus.runtime.LibraryField;
import java.net.InetAddress;
import java.util.Map;

/**
 * Removes single names from the JVM's cache of host name lookups. The JDK has no API for that, and
 * disabling the cache would add a lookup to every request of a webhook. Thread-safe.
 */
public final class ResolvedNames {
  private static final Map<?, ?> CACHE =
      (Map<?, ?>) new LibraryField(InetAddress.class, "cache").get(null).orElseThrow();

  private ResolvedNames() {}

  /** Makes the next connection to a host query the operating system's resolver. */
  public static void forget(String host) {
    CACHE.remove(host);
  }
}
