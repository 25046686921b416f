package io.byssus.views.service;

import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ResultCondition.Code;
import io.byssus.runtime.FreshnessReports;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.SourceBarrier;
import io.byssus.tables.flow.StopCheck;
import io.byssus.tables.flow.TableFlow;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;

/**
 * Ends a wait for changes if the view is held until an operator acts. The view's freshness can be
 * outdated, so a hold of capture counts only if a probe confirms it. For one thread, and one wait.
 */
final class ViewHolds implements AutoCloseable {
  private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(8);

  private final TableGeneration view;
  private final FlowContext context;
  private final StopCheck stop;

  // Null until the view's freshness has a hold of capture.
  private Producer<byte[], byte[]> producer;
  private SourceBarrier probes;

  ViewHolds(TableGeneration view, FlowContext context, StopCheck stop) {
    this.view = view;
    this.context = context;
    this.stop = stop;
  }

  /**
   * Continues the check.
   *
   * @throws HeldException if the view is held
   */
  void check() {
    Code reported = stop.check(view);
    // The changes are in the view's input topics, so a stopped input does not hold them.
    if (producer == null
        && ResultConditions.needsOperator(reported)
        && !FreshnessReports.isStop(reported)) {
      startProbes();
    }
    if (probes != null) {
      probes.poll(Duration.ZERO);
      probes.checkHolds();
    }
  }

  private void startProbes() {
    List<TableFlow.Root> roots =
        TableFlow.of(view, context).roots().stream().filter(TableFlow.Root::hasCommits).toList();
    producer =
        context
            .kafka()
            .producer(
                "byssus-view-waits",
                KAFKA_TIMEOUT,
                Map.of("linger.ms", 0, "enable.idempotence", false));
    probes =
        new SourceBarrier(
            roots.stream().map(TableFlow.Root::topics).toList(),
            context.kafka(),
            context.topics(),
            producer);
    roots.forEach(root -> probes.start(root.topics(), root.tables(), false));
  }

  @Override
  public void close() {
    if (probes != null) {
      probes.close();
    }
    if (producer != null) {
      producer.close(Duration.ZERO);
    }
  }
}
