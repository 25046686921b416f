package io.byssus.kafka;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import kafka.server.FaultHandlerFactory;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.server.fault.FaultHandler;
import org.apache.kafka.server.fault.FaultHandlerException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the first fatal fault and logs each one, where Kafka would halt the JVM.
 *
 * <p>A broker that can write to none of its directories, as on a full disk, halts without asking
 * its fault handler, and without saying which broker it is: every one in this JVM counts as failed.
 */
final class BrokerFaults implements FaultHandlerFactory, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BrokerFaults.class);
  private static final String CANNOT_WRITE = "Kafka cannot write to its directory any more";
  private static final Set<BrokerFaults> OPEN = ConcurrentHashMap.newKeySet();

  static {
    Exit.setHaltProcedure((code, message) -> OPEN.forEach(faults -> faults.halted(message)));
  }

  private final CompletableFuture<Throwable> first = new CompletableFuture<>();

  BrokerFaults() {
    OPEN.add(this);
  }

  static boolean isDiskFault(Throwable fault) {
    return String.valueOf(fault.getMessage()).startsWith(CANNOT_WRITE);
  }

  private void halted(String message) {
    var fault = new FaultHandlerException(message == null ? CANNOT_WRITE : "Kafka: " + message);
    log.error("embedded Kafka halted", fault);
    first.complete(fault);
  }

  @Override
  public void close() {
    OPEN.remove(this);
  }

  CompletableFuture<Throwable> first() {
    return first.copy();
  }

  @Override
  public FaultHandler build(String part, boolean fatal, Runnable action) {
    return (message, cause) -> {
      var fault = new FaultHandlerException(describe(part, message, cause), cause);
      if (fatal) {
        log.error("embedded Kafka fault part={}", part, fault);
        first.complete(fault);
      } else {
        log.warn("embedded Kafka fault part={}", part, fault);
      }
      action.run();
      return fault;
    };
  }

  private static String describe(String part, String message, Throwable cause) {
    for (Throwable link = cause; link != null; link = link.getCause()) {
      if (link instanceof KafkaStorageException) {
        return CANNOT_WRITE + ": " + link.getMessage();
      }
    }
    return part + ": " + message;
  }
}
