package io.byssus.views.run;

import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.streams.StreamsRemoval;
import io.byssus.sinks.ResultSink;
import io.byssus.tables.ViewNames;
import io.byssus.views.spec.ViewSpec;
import io.byssus.views.spec.ViewTable;
import java.util.List;
import java.util.Map;

/** This process' part of a generation of a view. */
public final class ViewRun implements GenerationRun {
  private final ViewNames names;
  private final ViewLoop loop;
  private final ResultSink sink;
  private final ViewMetrics metrics;

  private ViewRun(ViewNames names, ViewLoop loop, ResultSink sink, ViewMetrics metrics) {
    this.names = names;
    this.loop = loop;
    this.sink = sink;
    this.metrics = metrics;
  }

  /** Starts it; returns at once. */
  public static ViewRun start(RunnableGeneration generation, ReplayerContext context) {
    ViewNames names = names(generation, context);
    ResultSink sink =
        ResultSink.start(
            names.sink(),
            names.topics(),
            Map.of(names.documents(), names.documentNamespace()),
            names.deadLetters(),
            context);
    ViewInputs inputs =
        ViewInputs.of(context.clusterName(), (ViewSpec) generation.spec(), generation.inputs());
    ViewLoop loop = new ViewLoop(generation, inputs, context, sink::ready);
    loop.start();
    ViewMetrics metrics = new ViewMetrics(context.metrics(), names, loop, sink);
    sink.measure(metrics::readable);
    return new ViewRun(names, loop, sink, metrics);
  }

  static ViewNames names(RunnableGeneration generation, ReplayerContext context) {
    return new ViewNames(
        context.clusterName(), generation.definition().name(), generation.number());
  }

  @Override
  public GenerationReport report() {
    GenerationReport.Builder report =
        GenerationReport.newBuilder()
            .addAllParts(loop.parts())
            .addAllParts(sink.parts())
            .setReady(sink.ready());
    if (sink.complete().contains(names.documents())) {
      report.putNamespaces(names.view(), names.documentNamespace());
    }
    return report.build();
  }

  @Override
  public void close() {
    metrics.close();
    loop.close();
    sink.close();
  }

  /** Removes the generation's topics, groups and namespaces. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    ViewNames names = names(generation, context);
    List<String> groups =
        names.groups(((ViewSpec) generation.spec()).tables().map(ViewTable::source).distinct());
    StreamsRemoval.remove(
        context,
        names.application(),
        groups,
        List.of(names.documentNamespace(), names.rowNamespace()));
  }
}
