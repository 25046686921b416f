/** The gRPC service of signals, which every dispatcher serves. */
package io.byssus.signals.service;
