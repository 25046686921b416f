package io.byssus.demo;

import io.byssus.cli.core.CommandPlugin;
import io.byssus.cli.core.Streams;

/** Registers {@code byssus demo}. */
public final class DemoPlugin implements CommandPlugin {
  @Override
  public Object command(Streams streams) {
    return new DemoCommand(streams);
  }
}
