/** The sink target for Memcached, which invalidates cached rows. */
package io.byssus.sinks.memcached;
