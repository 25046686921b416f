/** Merge queues. */
package io.byssus.mergequeue;
