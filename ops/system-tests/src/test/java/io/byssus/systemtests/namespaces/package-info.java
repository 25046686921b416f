/** Captures namespaces of a cluster, and compares the captured rows with their records. */
package io.byssus.systemtests.namespaces;
