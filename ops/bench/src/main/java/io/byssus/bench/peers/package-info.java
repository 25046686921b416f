/**
 * Three-node clusters of other stores, and minimal clients for them. None of the stores is shipped.
 */
package io.byssus.bench.peers;
