package io.byssus.sinks;

import io.byssus.runtime.config.HostPort;
import java.io.IOException;
import java.util.Set;

/** A Memcached for tests, which holds the entries it was started with. */
interface MemcachedServer extends AutoCloseable {
  HostPort address();

  /** Those of the names under which it still holds an entry. */
  Set<String> held(Set<String> names) throws IOException;

  @Override
  void close() throws IOException;
}
