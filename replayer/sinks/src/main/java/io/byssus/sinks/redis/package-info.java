/** The sink target for Redis, which stores rows or invalidates cached ones. */
package io.byssus.sinks.redis;
