package io.byssus.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ClockWatchTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(ClockWatch.class);
  private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private volatile ClockWatch.Differences differences = new ClockWatch.Differences(0, 0);

  @BeforeEach
  void listen() {
    logger.setLevel(Level.INFO);
    lines.start();
    logger.addAppender(lines);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(lines);
    logger.setLevel(null);
  }

  private List<String> warnings() {
    synchronized (lines) {
      return List.copyOf(lines.list).stream()
          .filter(line -> line.getLevel() == Level.WARN)
          .map(ILoggingEvent::getFormattedMessage)
          .toList();
    }
  }

  @Test
  void aDifferenceIsShownAndWarnedOfOnceWithItsAmountAndTheRole() {
    try (ClockWatch watch = new ClockWatch("dispatcher", 60_000, () -> differences, registry)) {
      watch.look();
      assertEquals(List.of(), warnings());
      differences = new ClockWatch.Differences(-600_000, -30_000);
      watch.look();
      watch.look();
      assertEquals(1, warnings().size());
      assertTrue(warnings().get(0).contains("this dispatcher"), warnings().get(0));
      assertTrue(warnings().get(0).contains("600 s behind"), warnings().get(0));
      assertEquals(-600, gauge("log"));
      assertEquals(-30, gauge("shards"));
      differences = new ClockWatch.Differences(200, 0);
      watch.look();
      differences = new ClockWatch.Differences(200, -86_400_000);
      watch.look();
      assertTrue(warnings().get(1).contains("86400 s behind"), warnings().get(1));
    }
  }

  private double gauge(String of) {
    return registry.get("byssus.clock.ahead.seconds").tag("of", of).gauge().value();
  }
}
