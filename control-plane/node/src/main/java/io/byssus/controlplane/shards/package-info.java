/** The leader's placement of shards on servers, and the operations that move them. */
package io.byssus.controlplane.shards;
