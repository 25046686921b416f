/** The definitions of merge queues. */
package io.byssus.mergequeue.spec;
