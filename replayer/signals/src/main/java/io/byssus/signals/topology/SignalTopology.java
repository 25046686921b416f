package io.byssus.signals.topology;

import io.byssus.engine.streams.CheckedStores;
import io.byssus.signals.spec.EventSource;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.spec.SignalSpec;
import io.byssus.signals.spec.SpecColumns;
import io.byssus.signals.spec.TableSource;
import io.byssus.signals.state.ClaimRules;
import io.byssus.signals.state.Environment;
import io.byssus.signals.state.PartitionState;
import io.byssus.signals.state.Rules;
import io.byssus.signals.state.SignalRules;
import io.byssus.signals.topology.UserStep.Role;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableInput;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;

/**
 * Makes the topology of a definition: events in, results and dead letters out. Where the events of
 * a user are kept, they go through the topic {@link #BY_USER}, so that one task has all of them.
 *
 * <p>With {@link Retraction}, the results of other signals reach that topic as claims, through a
 * {@link TrackStep}. The changes of a table come from a {@link RowStep}.
 */
public final class SignalTopology {
  /** The topic's name, behind that of the application and a hyphen. */
  public static final String BY_USER = "by-user-repartition";

  /** The topic through which the results of a join go if a correction can change a join key. */
  public static final String BY_RESULT = "by-result-repartition";

  private static final Serde<byte[]> BYTES = Serdes.ByteArray();

  private SignalTopology() {}

  /**
   * What differs between a replayer and a {@link TopologyTrial}.
   *
   * @param stores the supplier of the store with a name
   * @param created receives, for each stateful step, whether it has pending work (none if Kafka
   *     Streams created it only for a check)
   * @param commits whether a commit is real; the test driver commits after every record
   */
  record Options(
      int stepBudget,
      Function<String, KeyValueBytesStoreSupplier> stores,
      Consumer<BooleanSupplier> created,
      BooleanSupplier commits) {}

  /** Whether events go through {@link #BY_USER}. */
  public static boolean keepsEvents(EventSpec spec, Retraction retraction) {
    return UserComputation.of(spec, retraction, false, user -> Long.MIN_VALUE, () -> true)
        .isPresent();
  }

  /** Whether a {@link RowStep} reads one of the sources. */
  public static boolean tracksRows(EventSpec spec) {
    return spec.sources().stream().anyMatch(source -> source.mode() != TableSource.Mode.ROWS);
  }

  /** Whether results go through {@link #BY_RESULT}. */
  public static boolean mergesResults(EventSpec spec, Retraction retraction) {
    return spec instanceof SignalSpec
        && !spec.isKeyedByUser()
        && spec.events().stream().anyMatch(source -> retraction.tracks(spec, source));
  }

  /**
   * The topology of a plan.
   *
   * @param counts counts its events
   */
  public static Topology of(SignalPlan plan, Environment environment, EventCounts counts) {
    var options =
        new Options(PartitionState.STEP_BUDGET, CheckedStores::new, step -> {}, () -> true);
    return of(plan, environment, counts, options);
  }

  static Topology of(
      SignalPlan plan, Environment environment, EventCounts counts, Options options) {
    var builder = new StreamsBuilder();
    Optional<UserComputation> computation =
        UserComputation.of(
            plan.spec(),
            plan.retraction(),
            plan.gated(),
            environment::forgottenMs,
            environment::marksFailures);
    if (computation.isEmpty()) {
      signals(builder, plan, environment, counts, options);
    } else {
      KStream<byte[], Outgoing> read =
          read(builder, plan, computation.get(), environment, counts, options);
      boolean merges = mergesResults(plan.spec(), plan.retraction());
      var settings = settings(plan.spec(), computation.get().rules(), environment, options);
      KStream<byte[], Outgoing> results =
          keep(builder, read, merges ? Role.JOIN : Role.ONLY, plan, settings, counts, options);
      if (merges) {
        var signals = new SignalRules((SignalSpec) plan.spec());
        var rules = new ClaimRules(signals, plan.spec(), environment::forgottenMs);
        settings = settings(plan.spec(), rules, environment, options);
        results = keep(builder, results, Role.MERGE, plan, settings, counts, options);
      }
      send(results, "results", plan, environment);
    }
    return builder.build();
  }

  private static void signals(
      StreamsBuilder builder,
      SignalPlan plan,
      Environment environment,
      EventCounts counts,
      Options options) {
    SignalSpec spec = (SignalSpec) plan.spec();
    KStream<byte[], Outgoing> events = null;
    KStream<byte[], Outgoing> tables = null;
    for (int i = 0; i < spec.events().size(); i++) {
      EventSource source = spec.events().get(i);
      KStream<byte[], Outgoing> read =
          changes(
                  builder,
                  source(builder, plan, plan.events().get(i)),
                  plan,
                  source,
                  i,
                  environment,
                  options)
              // Outside the step, which would make a dead letter of a failure.
              .peek((key, value) -> environment.refreshForgotten())
              .process(
                  () -> new SignalStep(spec, source, plan, environment, counts),
                  Named.as(i == 0 ? "read" : "read-" + i));
      if (source.table().isPresent()) {
        tables = merge(tables, read);
      } else {
        events = merge(events, read);
      }
    }
    // Two sinks, for the reason given in read().
    Optional.ofNullable(events).ifPresent(stream -> send(stream, "results", plan, environment));
    Optional.ofNullable(tables)
        .ifPresent(stream -> send(stream, "table-results", plan, environment));
  }

  /** The records of a source, or the real changes of its rows if its mode needs them. */
  private static KStream<byte[], byte[]> changes(
      StreamsBuilder builder,
      KStream<byte[], byte[]> records,
      SignalPlan plan,
      EventSource source,
      int index,
      Environment environment,
      Options options) {
    if (source.mode() == TableSource.Mode.ROWS) {
      return records;
    }
    String store = TrackStep.store(index);
    TableInput input = source.input().orElseThrow();
    Optional<ColumnUse> logged =
        plan.gated() && !input.isDerived()
            ? Optional.of(SpecColumns.of(plan.spec()).get(input.from()).get(input.table()))
            : Optional.empty();
    Set<String> required = SpecColumns.required(plan.spec(), source);
    ProcessorSupplier<byte[], byte[], byte[], byte[]> steps =
        () -> {
          RowStep step =
              new RowStep(source.table().orElseThrow(), required, logged, store, environment);
          options.created().accept(step::isBehind);
          return step;
        };
    return records.process(
        steps, Named.as("changes-" + index), BufferedStores.add(builder, options.stores(), store));
  }

  private static KStream<byte[], Outgoing> read(
      StreamsBuilder builder,
      SignalPlan plan,
      UserComputation computation,
      Environment environment,
      EventCounts counts,
      Options options) {
    // A topology takes each topic once, however often it is read.
    Map<String, KStream<byte[], byte[]>> sources = new HashMap<>();
    KStream<byte[], Outgoing> events = null;
    KStream<byte[], Outgoing> tracked = null;
    for (int i = 0; i < computation.inputs().size(); i++) {
      int index = i;
      UserComputation.Input input = computation.inputs().get(i);
      KStream<byte[], byte[]> source =
          sources.computeIfAbsent(plan.events().get(i), topic -> source(builder, plan, topic));
      Named name = Named.as("read-" + i);
      if (plan.retraction().tracks(plan.spec(), input.source())) {
        ProcessorSupplier<byte[], byte[], byte[], Outgoing> steps =
            () -> {
              TrackStep step = new TrackStep(index, input, plan, environment, counts);
              options.created().accept(step::isBehind);
              return step;
            };
        String[] stores = BufferedStores.add(builder, options.stores(), TrackStep.store(i));
        tracked = merge(tracked, source.process(steps, name, stores));
      } else {
        KStream<byte[], Outgoing> kept =
            changes(builder, source, plan, input.source(), i, environment, options)
                .process(() -> new KeepStep(input, plan, environment, counts), name);
        if (input.source().table().isPresent()) {
          tracked = merge(tracked, kept);
        } else {
          events = merge(events, kept);
        }
      }
    }
    if (events != null && tracked != null) {
      // Merged, the streams would share a task. Its stores would then have the partitions of a
      // source topic, and Kafka Streams would fail once partitions are added to that topic.
      onward(tracked, "dead-results", plan, environment)
          .to(BY_USER, Produced.with(BYTES, BYTES).withName("claims"));
    }
    return events == null ? tracked : events;
  }

  private static KStream<byte[], Outgoing> merge(
      KStream<byte[], Outgoing> earlier, KStream<byte[], Outgoing> next) {
    return earlier == null ? next : earlier.merge(next);
  }

  /** Sends the dead letters of a stream to a sink with a name, and returns the other records. */
  private static KStream<byte[], byte[]> onward(
      KStream<byte[], Outgoing> stream, String sink, SignalPlan plan, Environment environment) {
    send(
        stream.filter((key, value) -> !value.topic().equals(KeepStep.ONWARD)),
        sink,
        plan,
        environment);
    return stream
        .filter((key, value) -> value.topic().equals(KeepStep.ONWARD))
        .mapValues(Outgoing::value);
  }

  private static PartitionState.Settings settings(
      EventSpec spec, Rules rules, Environment environment, Options options) {
    long aheadMs =
        spec.sources().stream()
            .mapToLong(source -> source.time().maxAhead().toMillis())
            .max()
            .orElseThrow();
    Clock clock = Clock.systemUTC();
    return new PartitionState.Settings(
        rules, environment, () -> clock.millis() + aheadMs, options.stepBudget());
  }

  private static KStream<byte[], Outgoing> keep(
      StreamsBuilder builder,
      KStream<byte[], Outgoing> read,
      Role role,
      SignalPlan plan,
      PartitionState.Settings settings,
      EventCounts counts,
      Options options) {

    return onward(read, role.name("dead-letters"), plan, settings.environment())
        .repartition(
            Repartitioned.with(BYTES, BYTES)
                .withName(role == Role.MERGE ? "by-result" : "by-user")
                .withNumberOfPartitions(plan.spec().partitions()))
        .process(
            () -> {
              UserStep step = new UserStep(role, settings, plan, counts, options.commits());
              options.created().accept(step::isBehind);
              return step;
            },
            Named.as(role.name("keep")),
            BufferedStores.add(
                builder, options.stores(), role.name(UserStep.USERS), role.name(UserStep.TIMERS)));
  }

  private static KStream<byte[], byte[]> source(
      StreamsBuilder builder, SignalPlan plan, String topic) {
    List<String> topics = new ArrayList<>(List.of(topic));
    Optional.ofNullable(plan.histories().get(topic)).ifPresent(topics::add);
    return builder.stream(
        topics,
        Consumed.with(BYTES, BYTES)
            .withName("events-" + topic.replace('/', '.'))
            // Makes the consumer report deleted events; see BackupClients.
            .withOffsetResetPolicy(AutoOffsetReset.earliest())
            .withTimestampExtractor(new RecordTime(Set.copyOf(plan.histories().values()))));
  }

  private static void send(
      KStream<byte[], Outgoing> outgoing, String name, SignalPlan plan, Environment environment) {
    outgoing.to(
        (key, value, context) -> {
          if (value.topic().equals(plan.deadLetters())) {
            // The producer would let the broker create the topic, with the broker's settings.
            environment.prepareDeadLetters(value.topic());
          }
          return value.topic();
        },
        Produced.with(BYTES, Outgoing.SERDE)
            .withStreamPartitioner(Outgoing.BY_USER)
            .withName(name));
  }
}
