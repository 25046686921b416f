/** The health check that dispatchers serve, and that the SDK runs against older releases. */
package io.byssus.clustermap.health;
