package io.byssus.controlplane.replayers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.Limits;
import io.byssus.proto.admin.v1.ListShardsResponse;
import io.byssus.proto.admin.v1.ReplicaDescription;
import io.byssus.proto.admin.v1.ShardDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ListPageTest {
  @Test
  void pagesAreTheWholeListAndEachFitsEveryClient() {
    List<ShardDescription> all =
        IntStream.range(0, 5_000).mapToObj(ListPageTest::shardOfHaltedReplicas).toList();
    List<ShardDescription> seen = new ArrayList<>();
    int pages = 0;
    String token;
    do {
      ListPage<ShardDescription> page =
          ListPage.of(
              all.subList(seen.size(), all.size()).iterator(),
              4_000,
              shard -> Integer.toString(shard.getShard()));
      ListShardsResponse answer =
          ListShardsResponse.newBuilder()
              .addAllShards(page.items())
              .setNextPageToken(page.token())
              .build();
      assertTrue(answer.getSerializedSize() <= Limits.MAX_ANSWER_BYTES);
      seen.addAll(page.items());
      token = page.token();
      pages++;
    } while (!token.isEmpty());
    assertEquals(all, seen);
    assertTrue(pages > 2, "the byte limit has cut " + pages + " pages");
  }

  @Test
  void aPageHoldsNoMoreItemsThanAskedForAndNamesItsLast() {
    List<ShardDescription> all =
        IntStream.range(0, 5).mapToObj(ListPageTest::shardOfHaltedReplicas).toList();
    assertEquals(
        new ListPage<>(all.subList(0, 2), "1"),
        ListPage.of(all.iterator(), 2, shard -> Integer.toString(shard.getShard())));
    assertEquals(
        new ListPage<>(all, ""),
        ListPage.of(all.iterator(), 5, shard -> Integer.toString(shard.getShard())));
  }

  @Test
  void whoAsksForNoPagesGetsAllInOneAnswer() {
    List<ShardDescription> all =
        IntStream.range(0, 5_000).mapToObj(ListPageTest::shardOfHaltedReplicas).toList();
    assertEquals(new ListPage<>(all, ""), ListPage.of(all.iterator(), 0, shard -> "unused"));
  }

  private static ShardDescription shardOfHaltedReplicas(int number) {
    ShardDescription.Builder shard = ShardDescription.newBuilder().setShard(number);
    for (int replica = 0; replica < 3; replica++) {
      shard.addReplicas(
          ReplicaDescription.newBuilder()
              .setNodeId("server-" + replica)
              .setHaltReason("LOG_NOT_OURS: " + "x".repeat(600)));
    }
    return shard.build();
  }
}
