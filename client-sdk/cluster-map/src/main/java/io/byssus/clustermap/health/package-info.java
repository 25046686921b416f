/**
 * The health check that dispatchers serve, and that the SDK runs against a control-plane member.
 */
package io.byssus.clustermap.health;
