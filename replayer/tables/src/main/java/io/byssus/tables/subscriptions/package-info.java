/** Streams change topics to gRPC subscribers, with resumable cursors. */
package io.byssus.tables.subscriptions;
