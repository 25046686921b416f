package io.byssus.cli.core;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.changes.ChangeBatch;
import io.byssus.client.changes.ChangeOptions;
import io.byssus.client.changes.DatabaseChange;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** Where a subscription begins, and what of it is printed. */
public final class PlaceOptions {
  @Option(
      names = "--from",
      paramLabel = "PLACE",
      defaultValue = "now",
      description =
          "Where to start: 'beginning' (the existing data, then new changes), 'now' (new changes"
              + " only), or a cursor printed by an earlier run with --json. Default:"
              + " ${DEFAULT-VALUE}")
  private String from;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      defaultValue = "",
      description = "Only keys with this prefix, as in 17 or 17/2.")
  private String prefix;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "0",
      description = "Exit after this many changes; 0: no limit. Default: ${DEFAULT-VALUE}")
  private long limit;

  public ChangeOptions options() {
    ChangeOptions place =
        switch (from) {
          case "beginning" -> ChangeOptions.fromBeginning();
          case "now" -> ChangeOptions.fromNow();
          default -> ChangeOptions.after(from);
        };
    return place.keyPrefix(prefix);
  }

  /**
   * Prints the changes of a subscription until it ends or {@code --limit} is reached. With {@code
   * --json}, each batch is followed by its cursor.
   *
   * @param printer prints a change, or returns false if it skips it
   */
  public void follow(
      ChangeSubscription changes,
      Streams streams,
      Output output,
      Predicate<DatabaseChange> printer) {
    long printed = 0;
    while (changes.hasNext()) {
      ChangeBatch batch = changes.next();
      for (DatabaseChange change : batch.changes()) {
        if (printer.test(change) && ++printed == limit) {
          return;
        }
      }
      if (output.json()) {
        Output.print(streams, JsonNodeFactory.instance.objectNode().put("cursor", batch.cursor()));
      }
    }
  }
}
