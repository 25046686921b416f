/** Standby pools, cut-overs and the comparison of replicas, on real processes. */
package io.byssus.systemtests.pools;
