package io.byssus.sinks.webhook;

import io.byssus.client.admin.NamespaceSettings;
import io.byssus.definitions.family.WorkTopics;
import io.byssus.engine.GenerationResources;
import io.byssus.engine.feed.NamespaceTarget;
import io.byssus.engine.feed.ResultTopics;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.SinkSpec;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The topics, namespaces and stages of a webhook's generations and series.
 *
 * @param store whether the webhook stores responses
 */
record WebhookResources(WebhookNames names, boolean store) {
  private static final Map<String, String> REPLAY_SETTINGS =
      Map.of("cleanup.policy", "delete", "retention.ms", "" + Duration.ofDays(7).toMillis());

  /** What one generation owns, given the topics of its tracker. */
  GenerationResources generation(int number, List<TopicSpec> tracked) {
    List<TopicSpec> topics = new ArrayList<>(tracked);
    if (store) {
      topics.add(
          new TopicSpec(names.resultTopic(number), WebhookNames.PARTITIONS, ResultTopics.SETTINGS));
      topics.add(replays(names.caller(number)));
    }
    return new GenerationResources(
        names.application(number), topics, List.of(), List.of(names.resultNamespace(number)));
  }

  /** What the generations of a series share: a response cache, or a ledger and a sender's group. */
  GenerationResources series(int series) {
    String namespace = names.namespace(series);
    return new GenerationResources(
        names.sender(series),
        store ? List.of() : List.of(replays(names.sender(series))),
        List.of(store ? NamespaceSettings.of(namespace) : NamespaceTarget.settings(namespace)),
        List.of());
  }

  /**
   * A notifying generation's stages end at its tracker: its sender commits cursors, not offsets.
   */
  static GenerationFlow flow(TableGeneration sink, WebhookSpec spec, FlowContext context) {
    var names = new WebhookNames(context.clusterName(), sink.definition().name());
    var defined = (SinkSpec) sink.spec();
    var tables = GenerationFlow.using(defined.inputTables(), spec.columns(defined));
    Stage tracker = TrackerOutputs.stage(names, sink, context.topics());
    if (!spec.store()) {
      return new GenerationFlow(
          tables, List.of(tracker), List.of(), SenderProgress.delivery(names, sink, context));
    }
    int number = sink.number();
    String results = names.resultTopic(number);
    return new GenerationFlow(
        tables,
        List.of(tracker, new Stage(names.caller(number), names.changePartitions(number))),
        List.of(
            new Stage(
                names.application(number), Topics.partitions(results, WebhookNames.PARTITIONS))));
  }

  /** Adds the topics that wake a generation's sender. */
  static void addWorkTopics(SenderPlan plan, WorkTopics work) {
    WebhookNames names = plan.names();
    work.watch(names.changes(plan.generation())).read(plan.group(), plan.replays());
    if (plan.spec().store()) {
      work.read(names.application(plan.generation()), names.resultTopic(plan.generation()));
    }
  }

  private static TopicSpec replays(String group) {
    return new TopicSpec(WebhookNames.replays(group), WebhookNames.PARTITIONS, REPLAY_SETTINGS);
  }
}
