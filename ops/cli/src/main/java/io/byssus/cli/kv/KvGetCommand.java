package io.byssus.cli.kv;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.client.ReadOptions;
import io.byssus.client.StoredRecord;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus kv get}: reads a record. */
@Command(
    name = "get",
    description = {
      "Reads a record and prints its value.",
      "Prints the raw bytes, followed by a newline on a terminal. Exit code 3 if"
          + " the record does not exist."
    },
    footer = {
      "",
      "Examples:",
      "  byssus kv get places 'NL/Amsterdam\\00002759794'",
      "  byssus kv get accounts ada --consistency linearizable",
      "  byssus kv get pictures cat > cat.png",
      "  byssus kv get places NL/… --json | jq -r .version"
    })
final class KvGetCommand extends Subcommand {

  @Mixin private RecordCall call;
  @Mixin private ReadLevel level;
  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Option(
      names = "--at-version",
      paramLabel = "V",
      converter = VersionText.class,
      description =
          "Read the record as of version V: the newest retained version that is not higher than V."
              + " See 'byssus kv versions'.")
  private Long atVersion;

  @Override
  public Integer call() throws IOException {
    Optional<StoredRecord> record =
        call.read(after, level, (namespace, reads) -> namespace.get(call.key(), atVersion(reads)));
    if (output.json()) {
      Output.print(
          streams,
          record
              .map(RecordJson::record)
              .orElseGet(() -> after.marked(RecordJson.absent(call.key()))));
    } else if (record.isPresent()) {
      printValue(record.get());
    } else {
      String key = KeyText.show(call.key());
      streams.report(
          "no record "
              + key
              + " in "
              + call.namespace()
              + (call.key().sortKey().length > 0
                  ? ""
                  : "; to list records with a sort key: byssus kv scan "
                      + call.namespace()
                      + " '"
                      + key
                      + "'"));
    }
    return record.isPresent() ? ExitCodes.OK : ExitCodes.NOT_FOUND;
  }

  private ReadOptions atVersion(ReadOptions reads) {
    return atVersion == null ? reads : reads.withAtVersion(atVersion);
  }

  private void printValue(StoredRecord record) throws IOException {
    streams.out().write(record.value());
    if (streams.terminal()) {
      streams.out().println();
    }
    streams.out().flush();
  }
}
