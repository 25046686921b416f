package io.byssus.bench.stage;

import io.byssus.client.signals.EventFunction;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** A plug-in that blocks until its thread is interrupted. */
public final class BlockingFunction implements EventFunction {
  @Override
  public List<Map<String, Object>> apply(Map<String, Object> event) throws InterruptedException {
    new CountDownLatch(1).await();
    return List.of(event);
  }
}
