package io.byssus.cli.kv;

import com.google.protobuf.ByteString;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.text.DisplayWidth;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.PageToken;
import io.byssus.client.Scan;
import io.byssus.client.ScanCursor;
import io.byssus.client.Session;
import io.byssus.client.StoredRecord;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus kv scan}: reads the records of a partition key in order. */
@Command(
    name = "scan",
    description = {
      "Reads the records of one partition key, ordered by sort key.",
      "With --json: one line per record, and a final line {\"next_page_token\":"
          + " \"…\"} if there are more records. A scan is not a snapshot: records written"
          + " while it runs may or may not appear."
    },
    footer = {
      "",
      "Examples:",
      "  byssus kv scan places NL --prefix Amst",
      "  byssus kv scan places JP --from Kyo --to Kz --limit 20",
      "  byssus kv scan readings sensor-7 --reverse --limit 1",
      "  byssus kv scan places US --json --limit 0 | jq -r .value"
    })
final class KvScanCommand extends ClientCommand {
  private static final int VALUE_COLUMNS = 80;

  @Mixin private SessionFile sessionFile;
  @Mixin private ReadLevel level;
  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Option(
      names = "--prefix",
      paramLabel = "BYTES",
      converter = BytesText.class,
      description = "Only sort keys with this prefix.")
  private ByteString prefix;

  @Option(
      names = "--from",
      paramLabel = "BYTES",
      converter = BytesText.class,
      description = "The start of the sort key range, inclusive.")
  private ByteString from;

  @Option(
      names = "--to",
      paramLabel = "BYTES",
      converter = BytesText.class,
      description = "The end of the sort key range, exclusive.")
  private ByteString to;

  @Option(names = "--reverse", description = "Scan in descending order.")
  private boolean reverse;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number of records; 0: all. Default: ${DEFAULT-VALUE}")
  private long limit;

  @Option(
      names = "--page-token",
      paramLabel = "TOKEN",
      converter = PageTokenText.class,
      description = "Continue an earlier scan of the same range.")
  private PageToken pageToken;

  @Parameters(index = "0", paramLabel = "NAMESPACE", description = "The namespace.")
  private String namespace;

  @Parameters(
      index = "1",
      paramLabel = "PARTITION",
      converter = BytesText.class,
      description = "The partition key; see 'byssus kv --help'.")
  private ByteString partition;

  private Scan scan;
  private Session session;

  @Override
  protected void prepare() throws IOException {
    scan = scan();
    session = sessionFile.load();
  }

  @Override
  protected int run(ByssusClient client) throws IOException {
    try (ScanCursor cursor =
        after.scan(
            client,
            namespace,
            level.applied(sessionFile.reads(session)),
            reads -> client.namespace(namespace).scan(scan, reads))) {
      if (output.json()) {
        printJson(cursor);
      } else {
        printTable(cursor);
      }
      sessionFile.save(session);
    }
    return ExitCodes.OK;
  }

  private Scan scan() {
    if (prefix != null && (from != null || to != null)) {
      throw usage("--prefix cannot be combined with --from or --to");
    }
    if (limit < 0) {
      throw usage("--limit must be at least 0, got " + limit);
    }
    Scan scan = Scan.of(partition.toByteArray()).limit(limit);
    if (prefix != null) {
      scan = scan.prefix(prefix.toByteArray());
    } else if (from != null || to != null) {
      scan = scan.range(orEmpty(from), orEmpty(to));
    }
    if (reverse) {
      scan = scan.reverse();
    }
    return pageToken == null ? scan : scan.after(pageToken);
  }

  private static byte[] orEmpty(ByteString bytes) {
    return bytes == null ? new byte[0] : bytes.toByteArray();
  }

  private void printJson(ScanCursor cursor) {
    while (cursor.hasNext()) {
      Output.print(streams, RecordJson.record(cursor.next()));
    }
    cursor.nextPage().ifPresent(token -> Output.print(streams, RecordJson.nextPage(token)));
  }

  private void printTable(ScanCursor cursor) {
    Table table = new Table("SORT KEY", "VALUE");
    long count = 0;
    while (cursor.hasNext()) {
      StoredRecord record = cursor.next();
      String value = BytesText.show(record.value());
      table.row(BytesText.show(record.key().sortKey()), DisplayWidth.cut(value, VALUE_COLUMNS));
      count++;
    }
    Optional<PageToken> next = cursor.nextPage();
    if (count > 0) {
      table.lines().forEach(streams.out()::println);
    }
    String records = count == 1 ? " record" : " records";
    streams
        .err()
        .println(
            count
                + records
                + next.map(token -> "; continue with --page-token " + token)
                    .orElse(count == 0 ? keyHint() : ""));
  }

  /** With a slash in it, the word may have been meant as a KEY, which other commands take. */
  private String keyHint() {
    String word = BytesText.show(partition.toByteArray());
    int slash = word.indexOf('/');
    return slash <= 0 || prefix != null
        ? ""
        : " of partition key '"
            + word
            + "'; to scan the partition key '"
            + word.substring(0, slash)
            + "' by sort key prefix: byssus kv scan "
            + namespace
            + " '"
            + word.substring(0, slash)
            + "' --prefix '"
            + word.substring(slash + 1)
            + "'";
  }
}
