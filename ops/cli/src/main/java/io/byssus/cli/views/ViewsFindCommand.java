package io.byssus.cli.views;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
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
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus views find}: queries an index. */
@Command(
    name = "find",
    description = "Lists the documents that an index selects, with their keys, in its order.",
    footer = {
      "",
      "Examples:",
      "  byssus views find customers spenders NL --from 100 --reverse --limit 20",
      "  byssus views find orders newest --from 2026-03-01 --to 2026-04-01"
    })
final class ViewsFindCommand extends ClientCommand {
  private static final int MAX_PAGE = 1_000;

  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Option(names = "--from", paramLabel = "BOUND", description = "The lowest value, included.")
  private String from;

  @Option(names = "--above", paramLabel = "BOUND", description = "The lowest value, excluded.")
  private String above;

  @Option(names = "--to", paramLabel = "BOUND", description = "The highest value, excluded.")
  private String to;

  @Option(names = "--through", paramLabel = "BOUND", description = "The highest value, included.")
  private String through;

  @Option(names = "--reverse", description = "List from the highest value to the lowest.")
  private boolean reverse;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "100",
      description = "The maximum number of documents; 0: all. Default: ${DEFAULT-VALUE}")
  private long limit;

  @Option(
      names = "--page-token",
      paramLabel = "TOKEN",
      description = "Continue the same query with the token that it has printed.")
  private String token;

  @Option(
      names = "--linearizable",
      description = "Read linearizably instead of at the namespace's default level.")
  private boolean linearizable;

  @Parameters(index = "0", paramLabel = "VIEW", description = "The name of the View.")
  private String view;

  @Parameters(index = "1", paramLabel = "INDEX", description = "The name of one of its indexes.")
  private String index;

  @Parameters(
      index = "2",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value of the index's 'by' field, if it has one.")
  private String by;

  @Override
  protected int run(ByssusClient client) {
    IndexQuery query = query();
    Optional<After> commits = after.commits();

    long left = limit == 0 ? Long.MAX_VALUE : limit;
    Optional<String> next = Optional.ofNullable(token);
    do {
      IndexQuery some = query.page(next.orElse("")).limit((int) Math.min(left, MAX_PAGE));
      IndexPage page =
          next.isEmpty() && commits.isPresent()
              ? client.views().find(view, some, commits.get())
              : client.views().find(view, some);
      page.documents().forEach(this::print);
      left -= page.documents().size();
      next = page.nextPage();
    } while (left > 0 && next.isPresent());
    next.ifPresent(this::printToken);
    return ExitCodes.OK;
  }

  private IndexQuery query() {
    require(from == null || above == null, "only one of --from and --above may be set");
    require(to == null || through == null, "only one of --to and --through may be set");
    require(limit >= 0, "--limit must be at least 0, got " + limit);
    IndexQuery query = by == null ? IndexQuery.of(index) : IndexQuery.of(index, by);
    query = from == null ? query : query.from(from);
    query = above == null ? query : query.above(above);
    query = to == null ? query : query.to(to);
    query = through == null ? query : query.through(through);
    query = reverse ? query.reverse() : query;
    return linearizable || after.commits().isPresent() ? query.linearizable() : query;
  }

  private void require(boolean valid, String problem) {
    if (!valid) {
      throw usage(problem);
    }
  }

  private void print(IndexPage.Document document) {
    if (output.json()) {
      Output.print(streams, RecordJson.key(document.key()).put("value", document.json()));
    } else {
      streams.out().println(KeyText.show(document.key()) + " " + document.json());
    }
  }

  private void printToken(String next) {
    if (output.json()) {
      Output.print(streams, JsonNodeFactory.instance.objectNode().put("next_page_token", next));
    } else {
      streams.report("more documents may follow; continue with --page-token=" + next);
    }
  }
}
