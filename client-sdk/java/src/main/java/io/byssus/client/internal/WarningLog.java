package io.byssus.client.internal;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings of responses. A call that is repeated logs its warning once. */
public final class WarningLog implements Consumer<String> {
  private static final Logger log = LoggerFactory.getLogger(WarningLog.class);

  private final AtomicReference<String> last = new AtomicReference<>("");

  @Override
  public void accept(String warning) {
    if (!last.getAndSet(warning).equals(warning)) {
      log.warn("{}", warning);
    }
  }
}
