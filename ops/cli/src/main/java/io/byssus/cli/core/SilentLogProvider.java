package io.byssus.cli.core;

import org.slf4j.ILoggerFactory;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/** Discards all log events. With SLF4J's own no-op factory, Netty would start Log4j instead. */
public final class SilentLogProvider extends NOP_FallbackServiceProvider {
  @Override
  public ILoggerFactory getLoggerFactory() {
    return name -> NOPLogger.NOP_LOGGER;
  }
}
