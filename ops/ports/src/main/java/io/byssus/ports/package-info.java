/** Reserves loopback ports for local clusters, demos, benchmarks and tests. */
package io.byssus.ports;
