package io.byssus.cli.changes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.PlaceOptions;
import io.byssus.client.ByssusClient;
import io.byssus.client.ChangeSubscription;
import io.byssus.client.changes.ChangeKind;
import io.byssus.client.changes.DatabaseChange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus changes tail}: prints changes as they are committed. */
@Command(
    name = "tail",
    description = {
      "Prints the changes of a change source or of a definition's table, until Ctrl-C.",
      "Each line shows the time, the table, the kind of change, the key and the row. The kind is"
          + " inserted, updated, deleted, truncated, 'is' (an existing row, read by a snapshot) or"
          + " 'written' (the source does not report the previous row).",
      "With --json: one line per change, and periodically a line {\"cursor\":"
          + " \"…\"}; pass that cursor to --from to resume."
    },
    footer = {
      "",
      "Examples:",
      "  byssus changes tail shop",
      "  byssus changes tail shop --from beginning --table 'shop.order*' --json",
      "  byssus changes tail shop --table shop.orders --prefix 17",
      "  byssus changes tail Segment/planners"
    })
final class ChangesTailCommand extends ClientCommand {

  @Mixin private Output output;
  @Mixin private PlaceOptions place;

  @Option(
      names = "--table",
      paramLabel = "DATABASE.TABLE",
      description = "Only this table; * matches any characters. May be repeated.")
  private String[] tables = {};

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description =
          "The name of a ChangeSource, or KIND/NAME for the table of a Signal, Segment, Session,"
              + " Aggregate, View or Sink.")
  private String source;

  @Override
  protected int run(ByssusClient client) {
    try (ChangeSubscription changes =
        client.changes(source).subscribe(place.options().tables(tables))) {
      place.follow(changes, streams, output, this::print);
    }
    return ExitCodes.OK;
  }

  /** Returns whether it printed a line. */
  private boolean print(DatabaseChange change) {
    if (output.json()) {
      Output.print(streams, json(change));
    } else if (!change.key().isEmpty()
        || (change.kind() == ChangeKind.TRUNCATED && change.partition() == 0)) {
      String row = change.after().isEmpty() ? change.before() : change.after();
      streams
          .out()
          .println(
              String.join(
                      " ",
                      change.committed().toString(),
                      change.table(),
                      what(change),
                      change.key())
                  + (row.isEmpty() ? "" : " " + row));
    } else {
      return false;
    }
    return true;
  }

  private static String what(DatabaseChange change) {
    return switch (change.kind()) {
      case WRITTEN -> change.snapshot() ? "is" : written(change);
      case DELETED -> "deleted";
      case TRUNCATED -> "truncated";
      case SNAPSHOT_ENDED -> "snapshot ended";
      case UNKNOWN -> "unknown to this release";
    };
  }

  private static String written(DatabaseChange change) {
    return change.beforeUnknown() ? "written" : change.before().isEmpty() ? "inserted" : "updated";
  }

  private static ObjectNode json(DatabaseChange change) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("kind", change.kind().name()).put("table", change.table());
    raw(object, "key", change.key());
    raw(object, "before", change.before());
    if (change.beforeUnknown()) {
      object.put("before_unknown", true);
    }
    raw(object, "after", change.after());
    object.put("committed", change.committed().toString());
    change.expires().ifPresent(time -> object.put("expires", time.toString()));
    object.put("snapshot", change.snapshot()).put("replayed", change.replayed());
    object.put("generation", change.generation()).put("partition", change.partition());
    object.put("offset", change.offset());
    if (change.kind() == ChangeKind.SNAPSHOT_ENDED) {
      object.put("snapshot_begin", change.snapshotBegin());
    }
    return object;
  }

  /** As it came, so that no number loses a digit. */
  private static void raw(ObjectNode object, String field, String json) {
    if (!json.isEmpty()) {
      object.putRawValue(field, new RawValue(json));
    }
  }
}
