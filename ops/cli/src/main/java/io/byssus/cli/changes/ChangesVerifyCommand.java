package io.byssus.cli.changes;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.Output;
import io.byssus.cli.operations.OperationsWatchCommand;
import io.byssus.client.ByssusClient;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus changes verify}: compares mirrors with their tables. */
@Command(
    name = "verify",
    description = {
      "Compares every row of a sink's source tables with its copy in Byssus.",
      "Writes are not paused. Rows can differ if the database changed them without a binlog entry,"
          + " as MariaDB does for foreign key cascades. Exit code 8 if differences remain. Ctrl-C"
          + " stops watching but does not cancel the verification."
    },
    footer = {
      "",
      "Examples:",
      "  byssus changes verify shop",
      "  byssus changes verify shop --tables 'shop.order*' --repair"
    })
final class ChangesVerifyCommand extends ClientCommand {

  @Mixin private Output output;

  @Option(
      names = "--tables",
      paramLabel = "DATABASE.TABLE",
      split = ",",
      description = "Only these tables; * matches any characters. Default: all.")
  private String[] tables = {};

  @Option(
      names = "--repair",
      description =
          "Reread each differing row from the database. This repairs every copy" + " of the row.")
  private boolean repair;

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the Sink.")
  private String sink;

  @Override
  protected int run(ByssusClient client) {
    Map<String, String> arguments = new TreeMap<>();
    if (tables.length > 0) {
      arguments.put("tables", String.join(",", tables));
    }
    if (repair) {
      arguments.put("repair", "true");
    }
    long id = client.operations().start("verify", "Sink", sink, arguments).id();
    return OperationsWatchCommand.await(client, id, streams, output);
  }
}
