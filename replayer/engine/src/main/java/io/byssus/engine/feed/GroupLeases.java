package io.byssus.engine.feed;

import io.byssus.clustermap.Threads;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/**
 * The leases of a group member's partitions. A lease holds while the partition is not revoked and
 * Kafka lists the member. A poll proves neither: a consumer continues to fetch until it learns that
 * it was removed. Kafka is queried only if a lease is used. Thread-safe.
 */
public final class GroupLeases {
  private final KafkaClients kafka;
  private final String group;
  private final Clock clock;
  private final Map<TopicPartition, Object> grants = new ConcurrentHashMap<>();

  // Guarded by this. The last query, which all partitions share.
  private String queriedMember;
  private Instant queriedAt;
  private CompletableFuture<Instant> query;

  public GroupLeases(KafkaClients kafka, String group, Clock clock) {
    this.kafka = kafka;
    this.group = group;
    this.clock = clock;
  }

  /** Returns the lease of a partition that was assigned to the member with this id. */
  public Lease grant(TopicPartition partition, String member) {
    Object grant = new Object();
    grants.put(partition, grant);
    return () ->
        confirm(member)
            .thenApply(
                time -> {
                  if (!grant.equals(grants.get(partition))) {
                    throw new IllegalStateException(partition + " was assigned to another member");
                  }
                  return time;
                });
  }

  public void revoke(Collection<TopicPartition> partitions) {
    partitions.forEach(grants::remove);
  }

  private synchronized CompletableFuture<Instant> confirm(String member) {
    Instant now = clock.instant();
    if (!member.equals(queriedMember)
        || query.isCompletedExceptionally()
        || LateWriteGuard.needsRenewal(queriedAt, now)) {
      queriedMember = member;
      queriedAt = now;
      query =
          CompletableFuture.runAsync(
                  () -> requireMember(member), task -> Threads.start("lease-" + group, task))
              .thenApply(listed -> now);
    }
    return query;
  }

  private void requireMember(String member) {
    try (Admin admin = kafka.admin("byssus-sink-lease", SinkFeed.KAFKA_TIMEOUT)) {
      var described = admin.describeConsumerGroups(List.of(group)).describedGroups().get(group);
      if (Topics.get(described, "describe consumer group " + group).members().stream()
          .noneMatch(listed -> listed.consumerId().equals(member))) {
        throw new IllegalStateException(
            "Kafka has removed this replayer from consumer group "
                + group
                + "; the sink continues after it has joined again");
      }
    }
  }
}
