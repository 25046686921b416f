package io.byssus.cli.signals;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.StatusPoll;
import io.byssus.client.ByssusClient;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.signals.SignalQuery;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.Await;
import io.byssus.signals.spec.AggregateSpec;
import io.byssus.signals.spec.SegmentSpec;
import io.byssus.signals.spec.SessionSpec;
import io.byssus.signals.spec.SignalKey;
import io.byssus.signals.spec.SignalSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code byssus signals forget}: deletes what was computed from the events of users. */
@Command(
    name = "forget",
    description = {
      "Erases the given users from all signals, segments, sessions and aggregates over events.",
      "Their results and intermediate state are deleted. Their past events are ignored permanently,"
          + " even in a rebuild; later events are processed. The events stay in their topics. This"
          + " cannot be undone."
    },
    footer = {"", "Example:", "  byssus signals forget visitor-7"})
final class SignalsForgetCommand extends ClientCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  @Parameters(arity = "1..*", paramLabel = "USER", description = "The users, at most 1,000.")
  private List<String> users;

  @Option(
      names = "--wait",
      paramLabel = "TIME",
      defaultValue = "2m",
      converter = DurationConverter.class,
      description =
          "How long to wait for the users' results to disappear from reads. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration wait;

  @Override
  protected int run(ByssusClient client) throws InterruptedException {
    Instant until = client.signals().forget(users);
    Duration ahead = Duration.between(Instant.now(), until);
    Await.pause(ahead.compareTo(wait) < 0 ? ahead : wait);
    List<SignalQuery> remaining = new ArrayList<>();
    client.definitions().list().forEach(one -> remaining.addAll(queries(one, until)));
    var poll = new StatusPoll(streams.err());
    Supplier<Boolean> forgotten =
        () -> {
          remaining.removeIf(query -> findsNothing(client, query));
          return remaining.isEmpty();
        };
    Await.until(wait, POLL_INTERVAL, () -> poll.call(forgotten).orElse(false));
    poll.requireStatus();
    if (!remaining.isEmpty()) {
      streams
          .err()
          .println(
              "The request is stored, but the users' results can still be read from "
                  + String.join(", ", remaining.stream().map(q -> q.names().get(0)).toList())
                  + ". The results are deleted once these definitions have caught up; see 'byssus"
                  + " describe'.");
      return ExitCodes.UNAVAILABLE;
    }
    streams
        .out()
        .println(
            "forgotten: the events up to "
                + until
                + " are ignored for these users, and the results computed from them are deleted");
    return ExitCodes.OK;
  }

  /** Queries for results that only events up to a time can have produced. */
  private List<SignalQuery> queries(DefinitionDescription definition, Instant until) {
    String time = SignalKey.time(until.toEpochMilli());
    SignalQuery results =
        SignalQuery.of(List.of(definition.name()), users).to(until.plusMillis(1)).latest(1);
    SignalQuery members = SignalQuery.of(List.of(definition.name() + "-members"), users);
    return switch (definition.kind()) {
      case SignalSpec.NAME -> List.of(results);
      case SessionSpec.NAME -> List.of(results.where("event.end <= '" + time + "'"));
      case SegmentSpec.NAME -> List.of(results, members.where("event.since <= '" + time + "'"));
      case AggregateSpec.NAME ->
          isKeyedByUser(definition)
              ? List.of(
                  SignalQuery.of(List.of(AggregateSpec.items(definition.name())), users)
                      .to(until.plusMillis(1))
                      .latest(1))
              : List.of();
      default -> List.of();
    };
  }

  private static boolean isKeyedByUser(DefinitionDescription aggregate) {
    return aggregate
        .serving()
        .filter(one -> Definitions.readStored(one.yaml(), AggregateSpec.KIND).isKeyedByUser())
        .isPresent();
  }

  private static boolean findsNothing(ByssusClient client, SignalQuery query) {
    try {
      return client.signals().query(query).stream().allMatch(user -> user.signals().isEmpty());
    } catch (NamespaceNotFoundException e) {
      // The definition does not serve yet, or was just deleted.
      return true;
    }
  }
}
