/** A node's lease on its membership, and the server side of cluster-map watches. */
package io.byssus.runtime.membership;
