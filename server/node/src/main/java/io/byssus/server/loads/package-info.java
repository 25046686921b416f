/** Stores the parts of loads from files, and builds a shard's files from them. */
package io.byssus.server.loads;
