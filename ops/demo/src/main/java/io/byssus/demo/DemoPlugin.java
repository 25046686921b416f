package io.byssus.demo;

import io.byssus.cli.core.CommandPlugin;

/** Registers {@code byssus demo}. */
public final class DemoPlugin implements CommandPlugin {
  @Override
  public Object command() {
    return new DemoCommand();
  }
}
