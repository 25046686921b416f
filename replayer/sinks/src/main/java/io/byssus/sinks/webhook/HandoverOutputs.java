package io.byssus.sinks.webhook;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.delivery.Alignment.Order;
import io.byssus.sinks.delivery.HandoverPlanner;
import io.byssus.sinks.delivery.HandoverPlanner.Shape;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.cuts.CutInput;
import io.byssus.tables.flow.SourceCatchUp;
import io.byssus.tables.flow.TableTails;
import io.byssus.tables.origin.Origin;
import java.time.Clock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The outputs of the two generations of one handover. For one thread. */
final class HandoverOutputs implements HandoverPlanner.Outputs, AutoCloseable {
  /**
   * Two generations of an input expire rows by the wall clocks of different replayers. A handover
   * gives the old one this long to follow the new one.
   */
  private static final Duration INPUT_SKEW = Duration.ofSeconds(3);

  private final TrackerOutputs outputs;
  private final Topics topics;
  private final ReplayerContext context;
  private final Clock time;
  private final TableTails tails;
  private final GenerationInputs to;

  /** The same as {@link #to} if the old generation was removed, and so is not awaited. */
  private final GenerationInputs from;

  private final boolean fromRuns;
  private Optional<OutputClock> clock = Optional.empty();
  private Optional<CommonCut> cut = Optional.empty();

  /** When the old generation's barriers may start; 0 until its first clock. */
  private long oldStartMs;

  HandoverOutputs(
      int from,
      int to,
      TrackerOutputs outputs,
      Topics topics,
      ReplayerContext context,
      Clock time) {
    this.outputs = outputs;
    this.topics = topics;
    this.context = context;
    this.time = time;
    this.tails = new TableTails(topics, context.kafka());
    this.fromRuns = outputs.runs(from);
    this.to = new GenerationInputs(outputs.fetch(to), context);
    this.from = fromRuns ? new GenerationInputs(outputs.fetch(from), context) : this.to;
  }

  @Override
  public List<Long> ends(int generation) {
    return outputs.ends(generation);
  }

  /** A rebuilt source's log begins with its first load, which its tracker marks as a snapshot. */
  @Override
  public List<Long> loadEnds(int generation) {
    return directSources().size() == 2 && inputsDiffer()
        ? Collections.nCopies(WebhookNames.PARTITIONS, 0L)
        : outputs.loadEnds(generation);
  }

  @Override
  public boolean runs(int generation) {
    return fromRuns && outputs.runs(generation);
  }

  @Override
  public HandoverPlanner.Progress clock(int generation) {
    close();
    boolean isNew = generation == to.sink().number();
    List<SourceCatchUp> sources =
        (isNew ? to.sourcesNotIn(from) : from.sourcesNotIn(to))
            .entrySet().stream()
                .map(source -> new SourceCatchUp(source.getKey(), source.getValue(), context))
                .toList();
    if (!isNew && oldStartMs == 0) {
      oldStartMs = time.millis() + (inputsDiffer() ? INPUT_SKEW.toMillis() : 0);
    }
    long startMs = isNew ? 0 : oldStartMs;
    var started =
        new OutputClock(
            sources,
            () ->
                time.millis() < startMs
                    ? Optional.empty()
                    : outputs.barrier(generation, inputsDiffer()),
            tails);
    clock = Optional.of(started);
    return started;
  }

  @Override
  public Optional<HandoverPlanner.Progress> commonCut() {
    close();
    List<CutInput> inputs =
        Stream.of(from, to).flatMap(one -> one.markedInput(topics).stream()).toList();
    if (inputs.size() == 2
        && !inputs.get(0).topics().equals(inputs.get(1).topics())
        && inputs.get(0).sources().equals(inputs.get(1).sources())) {
      cut = Optional.of(new CommonCut(inputs.get(0), inputs.get(1), topics, context.kafka(), time));
    }
    return cut.map(Function.identity());
  }

  private boolean inputsDiffer() {
    return !from.sink().inputs().equals(to.sink().inputs());
  }

  @Override
  public Optional<Shape> shape(int generation) {
    if (from.sourcesNotIn(to).isEmpty()) {
      return Optional.empty();
    }
    return (generation == to.sink().number() ? to : from).shape(tails);
  }

  @Override
  public Order order() {
    if (!fromRuns || !readSameTable()) {
      return Order.NONE;
    }
    if (!inputsDiffer()) {
      return Order.INPUT;
    }
    List<?> servers =
        directSources().stream()
            .map(source -> ((ChangeSourceSpec) source.spec()).origin())
            .filter(Origin::hasCommits)
            .map(Origin::describe)
            .toList();
    if (servers.size() < 2) {
      return Order.NONE;
    }
    return servers.get(0).equals(servers.get(1)) ? Order.LOG : Order.TIME;
  }

  private boolean readSameTable() {
    return ((SinkSpec) from.sink().spec())
        .inputTables()
        .equals(((SinkSpec) to.sink().spec()).inputTables());
  }

  /** The source of each generation, if both read the same captured table. */
  private List<TableGeneration> directSources() {
    return Stream.of(from, to)
        .filter(any -> readSameTable())
        .flatMap(inputs -> inputs.directSource().stream())
        .toList();
  }

  @Override
  public void close() {
    clock.ifPresent(OutputClock::close);
    clock = Optional.empty();
    cut.ifPresent(CommonCut::close);
    cut = Optional.empty();
  }
}
