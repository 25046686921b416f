/** Timeouts for connections to systems outside the cluster. */
package io.byssus.runtime.net;
