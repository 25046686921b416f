package io.byssus.sinks;

import io.byssus.engine.feed.SinkTarget;
import java.util.Map;

class InMemoryMirrorTest implements SinkTargetContract {
  private final InMemoryMirror mirror = new InMemoryMirror();

  @Override
  public SinkTarget target() {
    return mirror;
  }

  @Override
  public Map<String, String> held() {
    return mirror.rows(TABLE);
  }
}
