package io.byssus.bench.command;

import io.byssus.cli.core.CommandPlugin;
import io.byssus.cli.core.Streams;

/** Registers {@code byssus bench}. */
public final class BenchPlugin implements CommandPlugin {
  @Override
  public Object command(Streams streams) {
    return new BenchCommand(streams);
  }
}
