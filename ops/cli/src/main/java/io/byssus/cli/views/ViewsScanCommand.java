package io.byssus.cli.views;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.kv.AfterOption;
import io.byssus.cli.kv.KeyText;
import io.byssus.cli.kv.RecordJson;
import io.byssus.client.ByssusClient;
import io.byssus.client.Key;
import io.byssus.client.Namespace;
import io.byssus.client.ReadOptions;
import io.byssus.client.Scan;
import io.byssus.client.ScanAll;
import io.byssus.client.StoredRecord;
import java.util.Iterator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus views scan}: lists documents. */
@Command(
    name = "scan",
    description = "Lists documents with their keys, one per line.",
    footer = {
      "",
      "Examples:",
      "  byssus views scan films --limit 10",
      "  byssus views scan lines 17       documents whose first primary key column is 17",
      "  byssus views scan lines 17/2     of those, the ones whose second column begins with 2"
    })
final class ViewsScanCommand extends ClientCommand {

  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number of documents; 0: all. Default: ${DEFAULT-VALUE}")
  private long limit;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "KEY",
      converter = KeyText.class,
      description = "The key prefix. Default: all documents, unordered.")
  private Key from;

  @Override
  protected void prepare() {
    if (limit < 0) {
      throw usage("--limit must be at least 0, got " + limit);
    }
  }

  @Override
  protected int run(ByssusClient client) {
    Namespace documents = client.namespace(view);
    ReadOptions options = ReadOptions.defaults();
    if (from == null) {
      try (var all =
          after.scan(
              client, view, options, reads -> documents.scanAll(ScanAll.defaults(), reads))) {
        print(all);
      }
    } else {
      Scan scan = Scan.of(from.partitionKey()).prefix(from.sortKey());
      try (var some = after.scan(client, view, options, reads -> documents.scan(scan, reads))) {
        print(some);
      }
    }
    return ExitCodes.OK;
  }

  private void print(Iterator<StoredRecord> documents) {
    for (long printed = 0; (limit == 0 || printed < limit) && documents.hasNext(); printed++) {
      StoredRecord document = documents.next();
      if (output.json()) {
        Output.print(streams, RecordJson.record(document));
      } else {
        streams.out().println(KeyText.show(document.key()) + " " + document.valueUtf8());
      }
    }
    if (documents.hasNext()) {
      streams.err().println("there are more than " + limit + " documents; --limit 0 lists all");
    }
  }
}
