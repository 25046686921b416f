package io.byssus.sinks.webhook;

import com.google.common.base.Suppliers;
import io.byssus.runtime.kafka.Topics;
import io.byssus.sinks.delivery.Cursor;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.GenerationFlow;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** What the sending group of a generation has committed, on all replayers. */
record SenderProgress(SenderPlan plan) {

  /** Whether every partition has finished its handover, and has sent all changes. */
  boolean isFinished(Topics topics) {
    Map<TopicPartition, Long> ends = topics.ends(plan.names().changePartitions(plan.generation()));
    return hasSent(plan.group(), plan.generation(), plan.spec().store(), ends, topics);
  }

  /** The {@link GenerationFlow#delivery} of a notifying generation. */
  static Supplier<BooleanSupplier> delivery(
      WebhookNames names, TableGeneration sink, FlowContext context) {
    int generation = sink.number();
    Topics topics = context.topics();
    Supplier<String> group =
        Suppliers.memoize(
            () ->
                WebhookPlanner.series(context.generation(sink.definition(), generation), context)
                    .map(names::sender)
                    .orElseThrow(() -> new IllegalStateException("its sender has not started")));
    return () -> {
      Map<TopicPartition, Long> ends = topics.ends(names.changePartitions(generation));
      return () -> hasSent(group.get(), generation, false, ends, topics);
    };
  }

  private static boolean hasSent(
      String group, int generation, boolean store, Map<TopicPartition, Long> ends, Topics topics) {
    Map<Integer, Cursor> cursors = cursors(group, topics);
    return ends.entrySet().stream()
        .allMatch(
            end ->
                hasReached(
                    cursors.get(end.getKey().partition()), generation, store, end.getValue()));
  }

  /** By partition, the cursors that a sending group has committed. */
  static Map<Integer, Cursor> cursors(String group, Topics topics) {
    Map<TopicPartition, OffsetAndMetadata> committed =
        Topics.get(
            topics.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(),
            "read the offsets of group " + group);
    Map<Integer, Cursor> cursors = new HashMap<>();
    committed.forEach(
        (partition, offset) -> {
          if (offset != null && partition.topic().equals(WebhookNames.replays(group))) {
            cursors.put(partition.partition(), Cursor.decode(offset.metadata()));
          }
        });
    return cursors;
  }

  private static boolean hasReached(Cursor cursor, int generation, boolean store, long end) {
    return cursor != null
        && cursor.generation() == generation
        && cursor.handover().isEmpty()
        && cursor.offset() >= end
        && (cursor.loaded() || !store);
  }
}
