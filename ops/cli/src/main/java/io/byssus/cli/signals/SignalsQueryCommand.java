package io.byssus.cli.signals;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.Output;
import io.byssus.cli.core.PastInstantText;
import io.byssus.cli.kv.AfterOption;
import io.byssus.cli.text.DisplayWidth;
import io.byssus.cli.text.Table;
import io.byssus.client.ByssusClient;
import io.byssus.client.signals.Signal;
import io.byssus.client.signals.SignalQuery;
import io.byssus.client.signals.UserSignals;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus signals query}: reads results of users. */
@Command(
    name = "query",
    description = {
      "Reads the results of signals, segments and sessions for the given users.",
      "With --json: one line per result."
    },
    footer = {
      "",
      "Examples:",
      "  byssus signals query pages visitor-7 --latest 5",
      "  byssus signals query pages,visits visitor-7 visitor-8 --from 2026-11-22T00:00:00Z",
      "  byssus signals query pages visitor-7 --filter \"event.value.startsWith('/shop')\""
    })
final class SignalsQueryCommand extends ClientCommand {
  private static final int VALUE_COLUMNS = 80;

  @Mixin private AfterOption after;
  @Mixin private Output output;

  @Option(
      names = "--latest",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Only the latest N results of each user, newest first; 0: the oldest 1,000. Default: 0")
  private int latest;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      converter = PastInstantText.class,
      description =
          "Only results at or after this time: 2026-11-22T10:00:00Z, or an age such as 10m.")
  private Instant from;

  @Option(
      names = "--to",
      paramLabel = "TIME",
      converter = PastInstantText.class,
      description = "Only results before this time, written like --from.")
  private Instant to;

  @Option(
      names = "--filter",
      paramLabel = "CEL",
      defaultValue = "",
      description =
          "Only results that match this expression. The variable 'event' has the value's fields,"
              + " plus user, time and id.")
  private String filter;

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      split = ",",
      description = "Comma-separated definition names.")
  private List<String> names;

  @Parameters(index = "1..*", arity = "1..*", paramLabel = "USER", description = "The users.")
  private List<String> users;

  private SignalQuery query;

  @Override
  protected void prepare() {
    query = SignalQuery.of(names, users).latest(latest).where(filter);
    query = from == null ? query : query.from(from);
    query = to == null ? query : query.to(to);
  }

  @Override
  protected int run(ByssusClient client) {
    print(after.signals(client).query(query));
    return ExitCodes.OK;
  }

  private void print(List<UserSignals> answer) {
    Table table = new Table("NAME", "USER", "TIME", "ID", "VALUE");
    int count = 0;
    for (UserSignals results : answer) {
      for (Signal signal : results.signals()) {
        count++;
        if (output.json()) {
          Output.print(streams, after.marked(json(results, signal)));
        } else {
          table.row(
              results.name(),
              results.user(),
              signal.time().toString(),
              signal.id(),
              DisplayWidth.cut(signal.value(), VALUE_COLUMNS));
        }
      }
      if (results.more()) {
        streams
            .err()
            .println(
                "there are more results of "
                    + results.user()
                    + " in "
                    + results.name()
                    + "; narrow the time with --from and --to");
      }
    }
    if (!output.json() && count > 0) {
      table.lines().forEach(streams.out()::println);
    }
    streams.err().println(count + (count == 1 ? " result" : " results"));
  }

  private static ObjectNode json(UserSignals of, Signal signal) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("name", of.name()).put("user", of.user());
    object.put("time", signal.time().toString()).put("id", signal.id());
    return object.putRawValue("value", new RawValue(signal.value()));
  }
}
