/** Starts installed PostgreSQL and Redis servers on loopback, for tests and benchmarks. */
package io.byssus.databases;
