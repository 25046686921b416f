/**
 * A cluster on several hosts, with real packet loss. {@code SeveralHostsTest} creates the hosts as
 * network namespaces, and starts {@code ScenarioMain} on the client's host. That JVM starts the
 * cluster, runs the load, applies the faults and checks the data.
 */
package io.byssus.systemtests.hosts;
