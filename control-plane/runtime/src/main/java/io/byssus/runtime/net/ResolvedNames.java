package io.byssus.runtime.net;

import java.lang.reflect.Field;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes single names from the JVM's cache of host name lookups. The JDK has no API for that, and
 * disabling the cache would add a lookup to every request of a webhook. Thread-safe.
 */
public final class ResolvedNames {
  private static final Logger log = LoggerFactory.getLogger(ResolvedNames.class);
  private static final Map<?, ?> CACHE = cache();

  private ResolvedNames() {}

  /**
   * Makes the next connection to a host query the operating system's resolver. Has no effect if the
   * JDK refuses access to its cache.
   */
  public static void forget(String host) {
    CACHE.remove(host);
  }

  private static Map<?, ?> cache() {
    try {
      Class<?> type = Class.forName("sun.misc.Unsafe");
      Field instance = type.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      Object unsafe = instance.get(null);
      // Unlike a class literal, this initializes the class.
      Field cache = Class.forName(InetAddress.class.getName()).getDeclaredField("cache");
      Object base = type.getMethod("staticFieldBase", Field.class).invoke(unsafe, cache);
      Object offset = type.getMethod("staticFieldOffset", Field.class).invoke(unsafe, cache);
      return (ConcurrentHashMap<?, ?>)
          type.getMethod("getObject", Object.class, long.class).invoke(unsafe, base, offset);
    } catch (ReflectiveOperationException | RuntimeException e) {
      log.warn(
          "The JVM's DNS cache is not accessible; capture detects a database's new IP address only"
              + " after networkaddress.cache.ttl: {}",
          e.toString());
      return new ConcurrentHashMap<>();
    }
  }
}
