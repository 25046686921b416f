package io.byssus.engine.streams;

import io.byssus.runtime.kafka.Topics;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.ThreadMetadata;

/** Which tasks of an application run in this process, according to the group's coordinator. */
enum TaskOwnership {
  /** The group is rebalancing, or this process has several threads or no longer belongs to it. */
  UNKNOWN,
  /** Other processes may have some of them. */
  SOME,
  /** This process is the only member. */
  ALL;

  /** A process that was suspended can have tasks that the group has since given to others. */
  static TaskOwnership of(String application, KafkaStreams streams, Topics topics) {
    ConsumerGroupDescription group =
        Topics.get(
                topics.admin().describeConsumerGroups(List.of(application)).all(),
                "describe group " + application)
            .get(application);
    if (group.groupState() != GroupState.STABLE || streams.state() != KafkaStreams.State.RUNNING) {
      return UNKNOWN;
    }
    Set<ThreadMetadata> threads = streams.metadataForLocalThreads();
    List<MemberDescription> own =
        group.members().stream()
            .filter(
                member ->
                    threads.stream().anyMatch(t -> member.clientId().equals(t.consumerClientId())))
            .toList();
    Set<TopicPartition> running =
        threads.stream()
            .flatMap(thread -> thread.activeTasks().stream())
            .flatMap(task -> task.topicPartitions().stream())
            .collect(Collectors.toSet());
    // A task that moves between two threads is briefly in neither, although the group is stable.
    if (own.isEmpty()
        || threads.size() > 1
        || !own.stream().allMatch(one -> running.containsAll(one.assignment().topicPartitions()))) {
      return UNKNOWN;
    }
    return own.size() == group.members().size() ? ALL : SOME;
  }
}
