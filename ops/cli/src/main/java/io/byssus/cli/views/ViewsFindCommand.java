package io.byssus.cli.views;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.kv.AfterOption;
import io.byssus.cli.kv.KeyText;
import io.byssus.cli.kv.RecordJson;
import io.byssus.client.After;
import io.byssus.client.ByssusClient;
import io.byssus.client.IndexPage;
import io.byssus.client.IndexQuery;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus views find}: queries an index. */
@Command(
    name = "find",
    description =
        "Queries an index, and lists the matching documents and their keys in index order.",
    footer = {
      "",
      "Examples:",
      "  byssus views find customers spenders NL --from 100 --reverse --limit 20",
      "  byssus views find orders newest --from 2026-03-01 --to 2026-04-01",
      "  byssus views find posts timeline 17 23 42 --limit 20",
      "  byssus views find products tagged tea --filter 'doc.price < params.max' --param max=10"
    })
final class ViewsFindCommand extends ClientCommand {
  private static final int MAX_PAGE = 1_000;
  private static final int MAX_SCANNED = 10_000;

  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Option(
      names = "--from",
      paramLabel = "BOUND",
      description = "The inclusive lower bound of the index's first orderBy field.")
  private String from;

  @Option(names = "--above", paramLabel = "BOUND", description = "Like --from, but exclusive.")
  private String above;

  @Option(names = "--to", paramLabel = "BOUND", description = "Like --through, but exclusive.")
  private String to;

  @Option(
      names = "--through",
      paramLabel = "BOUND",
      description = "The inclusive upper bound of the index's first orderBy field.")
  private String through;

  @Option(names = "--reverse", description = "List in reverse index order.")
  private boolean reverse;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number of documents; 0: all. Default: ${DEFAULT-VALUE}")
  private long limit;

  @Option(
      names = "--filter",
      paramLabel = "CEL",
      description =
          "Only documents that match this expression, which can use the variables doc and params.")
  private String filter;

  @Option(
      names = "--param",
      paramLabel = "NAME=VALUE",
      description =
          "Sets params.NAME; may be repeated. A value that is not valid JSON is a string.")
  private Map<String, String> params = new LinkedHashMap<>();

  @Option(
      names = "--scan-limit",
      paramLabel = "N",
      description =
          "The maximum number of documents to examine per page, up to 10,000 (the default). At this"
              + " limit, the command stops and prints a page token, unless --limit is 0.")
  private Integer scanLimit;

  @Option(
      names = "--page-token",
      paramLabel = "TOKEN",
      description = "Continue an earlier query from its printed token.")
  private String token;

  @Option(
      names = "--linearizable",
      description = "Read linearizably instead of at the namespace's default level.")
  private boolean linearizable;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Parameters(index = "1", paramLabel = "INDEX", description = "An index of the view.")
  private String index;

  @Parameters(
      index = "2..*",
      arity = "0..*",
      paramLabel = "VALUE",
      description =
          "A value for each of the index's 'by' fields. Give up to 1,000 such sets of values to"
              + " merge their results.")
  private List<String> by = List.of();

  @Override
  protected int run(ByssusClient client) {
    IndexQuery query = after.applied(query());
    Optional<After> commits = after.commits();

    long left = limit == 0 ? Long.MAX_VALUE : limit;
    Optional<String> next = Optional.ofNullable(token);
    boolean stopped;
    do {
      IndexQuery some = query.page(next.orElse("")).limit((int) Math.min(left, MAX_PAGE));
      IndexPage page =
          next.isEmpty() && commits.isPresent()
              ? client.views().find(view, some, commits.get())
              : client.views().find(view, some);
      page.documents().forEach(this::print);
      left -= page.documents().size();
      next = page.nextPage();
      stopped = page.scanLimitReached() && limit > 0;
    } while (left > 0 && next.isPresent() && !stopped);
    if (next.isPresent()) {
      printToken(next.get(), stopped);
    }
    return ExitCodes.OK;
  }

  private IndexQuery query() {
    require(from == null || above == null, "only one of --from and --above may be set");
    require(to == null || through == null, "only one of --to and --through may be set");
    require(limit >= 0, "--limit must be at least 0, got " + limit);
    require(filter != null || params.isEmpty(), "--param needs --filter");
    require(
        scanLimit == null || (scanLimit >= 1 && scanLimit <= MAX_SCANNED),
        "--scan-limit must be from 1 to 10,000, got " + scanLimit);
    IndexQuery query = by.isEmpty() ? IndexQuery.of(index) : IndexQuery.anyOf(index, by);
    query = filter == null ? query : query.filter(filter, paramsJson());
    query = scanLimit == null ? query : query.scanLimit(scanLimit);
    query = from == null ? query : query.from(from);
    query = above == null ? query : query.above(above);
    query = to == null ? query : query.to(to);
    query = through == null ? query : query.through(through);
    query = reverse ? query.reverse() : query;
    return linearizable || after.commits().isPresent() ? query.linearizable() : query;
  }

  private String paramsJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    params.forEach(
        (name, text) -> {
          try {
            json.set(
                name, text.isBlank() ? json.textNode(text) : JsonDifferences.EXACT.readTree(text));
          } catch (JsonProcessingException notJson) {
            json.put(name, text);
          }
        });
    return json.toString();
  }

  private void require(boolean valid, String problem) {
    if (!valid) {
      throw usage(problem);
    }
  }

  private void print(IndexPage.Document document) {
    if (output.json()) {
      Output.print(
          streams, after.marked(RecordJson.key(document.key()).put("value", document.json())));
    } else {
      streams.out().println(KeyText.show(document.key()) + " " + document.json());
    }
  }

  private void printToken(String next, boolean stopped) {
    if (output.json()) {
      ObjectNode json = JsonNodeFactory.instance.objectNode().put("next_page_token", next);
      Output.print(streams, stopped ? json.put("scan_limit_reached", true) : json);
    } else {
      streams.report(
          (stopped ? "the scan limit was reached; " : "")
              + "more documents may follow; continue with --page-token="
              + next);
    }
  }
}
