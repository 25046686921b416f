/** The gRPC service of change capture, which runs in dispatchers. */
package io.byssus.changes.service;
