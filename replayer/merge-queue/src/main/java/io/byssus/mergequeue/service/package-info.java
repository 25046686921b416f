/** The gRPC service of merge queues, which every dispatcher serves. */
package io.byssus.mergequeue.service;
