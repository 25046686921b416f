package io.byssus.views.run;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.TopicPartition;

/**
 * Assigns all partitions to one member. Member ids end in a random UUID, so different views get
 * different replayers.
 */
public final class OwnerAssignor implements ConsumerPartitionAssignor {
  /** Called by Kafka's consumer. */
  public OwnerAssignor() {}

  @Override
  public GroupAssignment assign(Cluster metadata, GroupSubscription group) {
    Map<String, ConsumerPartitionAssignor.Subscription> members = group.groupSubscription();
    Map<String, Assignment> assignments = new HashMap<>();
    members.keySet().forEach(member -> assignments.put(member, new Assignment(List.of())));
    String owner = Collections.min(members.keySet());
    List<TopicPartition> all =
        members.get(owner).topics().stream()
            .flatMap(topic -> metadata.partitionsForTopic(topic).stream())
            .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
            .toList();
    assignments.put(owner, new Assignment(all));
    return new GroupAssignment(assignments);
  }

  @Override
  public String name() {
    return "byssus-owner";
  }
}
