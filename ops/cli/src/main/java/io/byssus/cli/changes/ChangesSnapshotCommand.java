package io.byssus.cli.changes;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.client.ByssusClient;
import io.byssus.client.Changes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus changes snapshot}: has rows read anew from the database. */
@Command(
    name = "snapshot",
    description = {
      "Reads a change source's rows from the database again, without pausing change capture.",
      "Use it if rows changed without a binlog entry, for example with sql_log_bin = 0. When the"
          + " snapshot completes, all copies of the rows (in namespaces and caches) match the"
          + " tables. 'byssus describe ChangeSource NAME' shows the progress."
    },
    footer = {
      "",
      "Examples:",
      "  byssus changes snapshot shop",
      "  byssus changes snapshot shop --table shop.orders",
      "  byssus changes snapshot shop --table shop.orders --key 17 --key 18"
    })
final class ChangesSnapshotCommand extends ClientCommand {

  @Option(
      names = "--table",
      paramLabel = "DATABASE.TABLE",
      description = "Only this table. Default: all.")
  private String table;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "Only rows with this partition key (the value of the first primary key column). Requires"
              + " --table. May be repeated.")
  private String[] keys = {};

  @Parameters(index = "0", paramLabel = "NAME", description = "The name of the ChangeSource.")
  private String source;

  @Override
  protected void prepare() {
    if (table == null && keys.length > 0) {
      throw usage("--key requires --table");
    }
  }

  @Override
  protected int run(ByssusClient client) {
    Changes changes = client.changes(source);
    if (table == null) {
      changes.takeSnapshot();
    } else {
      changes.takeSnapshot(table, keys);
    }
    streams
        .out()
        .println(
            "snapshot requested; 'byssus describe ChangeSource " + source + "' shows the progress");
    return ExitCodes.OK;
  }
}
