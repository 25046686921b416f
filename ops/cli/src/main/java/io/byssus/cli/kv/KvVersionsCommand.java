package io.byssus.cli.kv;

import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.Subcommand;
import io.byssus.cli.text.DisplayWidth;
import io.byssus.cli.text.Table;
import io.byssus.client.PageToken;
import io.byssus.client.RecordVersion;
import io.byssus.client.VersionPage;
import io.byssus.client.VersionQuery;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code byssus kv versions}: lists the versions of a record. */
@Command(
    name = "versions",
    description = {
      "Lists the versions of a record that can still be read, newest first.",
      "Deletions are included. The namespace's --max-versions sets how many"
          + " versions are kept. With --json: one line per version, and a final line"
          + " {\"next_page_token\": \"…\"} if there are more."
    },
    footer = {
      "",
      "Examples:",
      "  byssus kv versions readings sensor-7/2026-11-21T10:00",
      "  byssus kv get readings sensor-7/2026-11-21T10:00 --at-version 281474976710658"
    })
final class KvVersionsCommand extends Subcommand {
  private static final int VALUE_COLUMNS = 80;

  @Mixin private RecordCall call;
  @Mixin private ReadLevel level;
  @Mixin private Output output;

  @Option(
      names = "--from",
      paramLabel = "V",
      converter = VersionText.class,
      description = "The lowest version, inclusive.")
  private Long from;

  @Option(
      names = "--to",
      paramLabel = "V",
      converter = VersionText.class,
      description = "The highest version, inclusive.")
  private Long to;

  @Option(names = "--oldest-first", description = "The oldest version first.")
  private boolean oldestFirst;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number of versions, 1 to 1000. Default: ${DEFAULT-VALUE}")
  private int limit;

  @Option(
      names = "--page-token",
      paramLabel = "TOKEN",
      converter = PageTokenText.class,
      description = "Continue an earlier listing of the same versions.")
  private PageToken pageToken;

  @Override
  public Integer call() throws IOException {
    VersionPage page =
        call.read(
            (namespace, reads) -> namespace.versions(call.key(), query(), level.applied(reads)));
    if (output.json()) {
      page.versions().forEach(version -> Output.print(streams, RecordJson.version(version)));
      page.nextPage().ifPresent(token -> Output.print(streams, RecordJson.nextPage(token)));
    } else {
      print(page);
    }
    return ExitCodes.OK;
  }

  private VersionQuery query() {
    VersionQuery query =
        VersionQuery.all().from(from == null ? 0 : from).to(to == null ? 0 : to).limit(limit);
    if (oldestFirst) {
      query = query.fromOldest();
    }
    return pageToken == null ? query : query.after(pageToken);
  }

  private void print(VersionPage page) {
    Table table = new Table(">VERSION", "EXPIRES", "VALUE");
    for (RecordVersion version : page.versions()) {
      table.row(
          Long.toUnsignedString(version.version()),
          version.expires().map(Object::toString).orElse(""),
          version
              .value()
              .map(value -> DisplayWidth.cut(BytesText.show(value), VALUE_COLUMNS))
              .orElse("(deleted)"));
    }
    int count = page.versions().size();
    if (count > 0) {
      table.lines().forEach(streams.out()::println);
    }
    streams
        .err()
        .println(
            count
                + (count == 1 ? " version" : " versions")
                + page.nextPage().map(token -> "; continue with --page-token " + token).orElse(""));
  }
}
