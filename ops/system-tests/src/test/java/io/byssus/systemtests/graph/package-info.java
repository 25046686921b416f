/** Tests a graph of definitions while processes are killed. */
package io.byssus.systemtests.graph;
