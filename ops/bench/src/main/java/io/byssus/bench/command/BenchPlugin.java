package io.byssus.bench.command;

import io.byssus.cli.core.CommandPlugin;

/** Registers {@code byssus bench}. */
public final class BenchPlugin implements CommandPlugin {
  @Override
  public Object command() {
    return new BenchCommand();
  }
}
