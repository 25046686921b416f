package io.byssus.cli.admin;

import io.byssus.cli.core.Streams;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus admin move-shard}: moves a replica to another server. */
@Command(
    name = "move-shard",
    description = {
      "Moves a replica of a shard to another server.",
      "It is built there from the log. The first server gives it up when all replicas of the shard"
          + " have caught up, so readers and writers notice nothing. Ctrl-C ends the waiting, and"
          + " not the move."
    },
    footer = {"", "Example:", "  byssus admin move-shard 17 --from server-1 --to server-4"})
final class AdminMoveShardCommand implements Callable<Integer> {
  private final Streams streams;

  @Mixin private ClusterOperation operation;

  @Parameters(
      index = "0",
      paramLabel = "SHARD",
      description = "The shard's number; 'byssus admin shards' lists which server holds which.")
  private int shard;

  @Option(
      names = "--from",
      paramLabel = "SERVER",
      required = true,
      description = "The server that holds it now.")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "SERVER",
      required = true,
      description = "The server that shall hold it.")
  private String to;

  AdminMoveShardCommand(Streams streams) {
    this.streams = streams;
  }

  @Override
  public Integer call() {
    return operation.run(streams, client -> client.admin().moveShard(shard, from, to));
  }
}
