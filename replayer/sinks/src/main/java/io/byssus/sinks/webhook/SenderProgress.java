package io.byssus.sinks.webhook;

import io.byssus.definitions.family.WorkTopics;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.delivery.Cursor;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** What the sending group of a generation has committed, on all replayers. */
record SenderProgress(SenderPlan plan) {
  /** Adds the sender's topics. */
  void addTo(WorkTopics work) {
    WebhookNames names = plan.names();
    work.watch(names.changes(plan.generation())).read(plan.group(), plan.replays());
    if (plan.spec().store()) {
      work.read(
          names.application(plan.generation()),
          names.results().topic(names.cluster(), plan.generation()));
    }
  }

  /** Whether every partition has finished its handover, and has sent all changes. */
  boolean isFinished(Topics topics) {
    Map<TopicPartition, Long> ends = topics.ends(plan.names().changePartitions(plan.generation()));
    Map<TopicPartition, OffsetAndMetadata> committed =
        Topics.get(
            topics.admin().listConsumerGroupOffsets(plan.group()).partitionsToOffsetAndMetadata(),
            "read the offsets of group " + plan.group());
    return ends.entrySet().stream()
        .allMatch(
            end ->
                hasReached(
                    committed.get(new TopicPartition(plan.replays(), end.getKey().partition())),
                    end.getValue()));
  }

  private boolean hasReached(OffsetAndMetadata committed, long end) {
    if (committed == null) {
      return false;
    }
    Cursor cursor = Cursor.decode(committed.metadata());
    return cursor.generation() == plan.generation()
        && cursor.handover().isEmpty()
        && cursor.offset() >= end
        && (cursor.loaded() || !plan.spec().store());
  }
}
