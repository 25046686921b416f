package io.byssus.signals.run;

import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.streams.StreamsRemoval;
import io.byssus.signals.events.EventPlugins;
import io.byssus.signals.spec.EventSpec;
import io.byssus.signals.topology.EventCounts;
import io.byssus.signals.topology.SignalPlan;
import io.byssus.sinks.ResultSink;
import java.util.ArrayList;
import java.util.List;

/** This process' part of a generation: the application, and the sink that carries its results. */
public final class SignalRun implements GenerationRun {
  private final SignalNames names;
  private final SignalLoop loop;
  private final ResultSink sink;
  private final SignalMetrics metrics;

  private SignalRun(SignalNames names, SignalLoop loop, ResultSink sink, SignalMetrics metrics) {
    this.names = names;
    this.loop = loop;
    this.sink = sink;
    this.metrics = metrics;
  }

  /** Starts it; returns at once. */
  public static SignalRun start(RunnableGeneration generation, ReplayerContext context) {
    SignalNames names = names(generation, context);
    ResultSink sink =
        ResultSink.start(
            names.sinkGroup(), names.topics(), names.namespaces(), names.deadLetters(), context);
    SignalLoop loop =
        new SignalLoop(
            names, plan(names, generation, context), generation.inputs(), context, sink::ready);
    loop.start();
    SignalMetrics metrics = new SignalMetrics(context.metrics(), names, loop);
    sink.measure(metrics::readable);
    return new SignalRun(names, loop, sink, metrics);
  }

  private static SignalPlan plan(
      SignalNames names, RunnableGeneration generation, ReplayerContext context) {
    EventSpec spec = (EventSpec) generation.spec();
    return new SignalPlan(
        spec,
        spec.sources().stream().map(source -> names.events(source, generation.inputs())).toList(),
        names.histories(spec),
        names.tables().stream().map(names.topics()::topic).toList(),
        names.deadLetters(),
        new EventPlugins(context.plugins()));
  }

  static SignalNames names(RunnableGeneration generation, ReplayerContext context) {
    return new SignalNames(context.clusterName(), generation.definition(), generation.number());
  }

  @Override
  public GenerationReport report() {
    EventCounts counts = loop.counts();
    PartStatus.Builder events =
        PartStatus.newBuilder()
            .setPart("events")
            .setRunning(loop.problem().isEmpty())
            .setError(loop.problem().isEmpty() ? loop.refusal() : loop.problem())
            .setProgress(loop.progress())
            .setRecords(counts.all())
            .setLagRecords(loop.lag());
    if (counts.deadLetters() > 0) {
      events.addWarnings(
          counts.deadLetters()
              + (counts.deadLetters() == 1 ? " event" : " events")
              + " could not be read, kept in the topic "
              + names.deadLetters()
              + "; the last one: "
              + counts.lastProblem());
    }
    GenerationReport.Builder report =
        GenerationReport.newBuilder()
            .addParts(events)
            .addAllParts(sink.parts())
            .setReady(sink.ready());
    names
        .namespaces()
        .forEach(
            (table, namespace) -> {
              if (sink.complete().contains(table)) {
                report.putNamespaces(names.served(table), namespace);
              }
            });
    return report.build();
  }

  @Override
  public void close() {
    metrics.close();
    loop.close();
    sink.close();
  }

  private static List<String> groups(SignalNames names, EventSpec spec) {
    List<String> groups = new ArrayList<>(List.of(names.application(), names.sinkGroup()));
    groups.addAll(names.histories(spec).values());
    return groups;
  }

  /** Removes the generation's topics, groups and namespaces. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    SignalNames names = names(generation, context);
    StreamsRemoval.remove(
        context,
        names.application(),
        groups(names, (EventSpec) generation.spec()),
        names.namespaces().values());
  }
}
