package io.byssus.cli.signals;

import io.byssus.cli.core.ClientCommand;
import io.byssus.cli.core.DurationConverter;
import io.byssus.cli.core.ExitCodes;
import io.byssus.cli.core.StatusPoll;
import io.byssus.client.ByssusClient;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.signals.SignalQuery;
import io.byssus.client.signals.UserSignals;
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
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

  /** Finds a window whose count is not 0 in the values of an Aggregate. */
  private static final Pattern HAS_EVENTS = Pattern.compile("\"count_\\d+[a-z]+\":[1-9]");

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
    List<Check> remaining = new ArrayList<>();
    client.definitions().list().forEach(one -> remaining.addAll(checks(client, one, until)));
    var poll = new StatusPoll(streams.err()::println);
    Supplier<Boolean> forgotten =
        () -> {
          remaining.removeIf(Check::passes);
          return remaining.isEmpty();
        };
    Await.until(wait, POLL_INTERVAL, () -> poll.call(forgotten).orElse(false));
    poll.requireStatus();
    if (!remaining.isEmpty()) {
      streams
          .err()
          .println(
              "The request is stored, but the users' results can still be read from "
                  + String.join(", ", remaining.stream().map(Check::namespace).toList())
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

  /** Checks for results that only events up to a time can have produced. */
  private List<Check> checks(ByssusClient client, DefinitionDescription definition, Instant until) {
    String time = SignalKey.time(until.toEpochMilli());
    SignalQuery results =
        SignalQuery.of(List.of(definition.name()), users).to(until.plusMillis(1)).latest(1);
    SignalQuery members = SignalQuery.of(List.of(definition.name() + "-members"), users);
    return switch (definition.kind()) {
      case SignalSpec.NAME -> List.of(findsNothing(client, results));
      case SessionSpec.NAME ->
          List.of(findsNothing(client, results.where("event.end <= '" + time + "'")));
      case SegmentSpec.NAME ->
          List.of(
              findsNothing(client, results),
              findsNothing(client, members.where("event.since <= '" + time + "'")));
      case AggregateSpec.NAME -> aggregateChecks(client, definition, until);
      default -> List.of();
    };
  }

  private List<Check> aggregateChecks(
      ByssusClient client, DefinitionDescription aggregate, Instant until) {
    String name = aggregate.name();
    Optional<AggregateSpec> spec =
        aggregate.serving().map(one -> Definitions.readStored(one.yaml(), AggregateSpec.KIND));
    if (spec.isEmpty() || spec.get().isOverTable()) {
      return List.of();
    } else if (!spec.get().isKeyedByUser()) {
      streams.report(
          ("not waiting for Aggregate %s, whose keys are not users; its replayers remove the users'"
                  + " events from all keys in the background")
              .formatted(name));
      return List.of();
    }
    SignalQuery items = SignalQuery.of(List.of(AggregateSpec.items(name)), users).latest(1);
    return List.of(
        findsNothing(client, items.to(until.plusMillis(1))),
        new Check(name, () -> countsNothing(client, name, items, until)));
  }

  /** A row is deleted independently of its items, and is replaced if the user has a later event. */
  private boolean countsNothing(
      ByssusClient client, String name, SignalQuery items, Instant until) {
    Set<String> active =
        client.signals().query(items.from(until.plusMillis(1))).stream()
            .filter(one -> !one.signals().isEmpty())
            .map(UserSignals::user)
            .collect(Collectors.toSet());
    return client.signals().values(List.of(name), users).stream()
        .allMatch(one -> active.contains(one.key()) || !HAS_EVENTS.matcher(one.values()).find());
  }

  private static Check findsNothing(ByssusClient client, SignalQuery query) {
    return new Check(
        query.names().get(0),
        () -> client.signals().query(query).stream().allMatch(user -> user.signals().isEmpty()));
  }

  /** Whether the users' results are deleted from a namespace. */
  private record Check(String namespace, BooleanSupplier deleted) {
    boolean passes() {
      try {
        return deleted.getAsBoolean();
      } catch (NamespaceNotFoundException e) {
        // The definition does not serve yet, or was just deleted.
        return true;
      }
    }
  }
}
