package io.byssus.signals.run;

import io.byssus.tables.TopicClock;
import io.byssus.tables.TopicClock.Stage;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.FlowTopics;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/**
 * The time of a generation's timers, which is not later than that of any copy of another cluster's
 * topic, at any depth of the flow. It must be replaced once its topics have changed.
 */
record SignalClock(TopicClock time, FlowTopics topics) {
  /**
   * Kafka retries a request for a partition that a recreated topic lacks until it times out, which
   * delays the restart for that topic.
   */
  static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(10);

  static SignalClock of(FlowContext context, Clock clock, List<Stage> stages) {
    var topics = new FlowTopics(context, clock, stages);
    var time = new TopicClock(context.topics(), context.kafka(), clock, stages);
    return new SignalClock(time.limitedBy(topics::copiedMs), topics);
  }

  /** Why a copy keeps the first load from ending; empty if none does. */
  String obstacle(boolean loading) {
    return time.begun() && !loading ? "" : topics.obstacle();
  }
}
