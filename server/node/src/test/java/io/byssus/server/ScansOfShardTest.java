package io.byssus.server;

import static io.byssus.server.AppliedReplica.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.ClusterImage;
import io.byssus.model.ErrorCode;
import io.byssus.proto.internal.v1.ShardScanRequest;
import io.byssus.proto.internal.v1.ShardScanResponse;
import io.byssus.proto.internal.v1.ShardScanResult;
import io.byssus.proto.internal.v1.ShardScanResults;
import io.byssus.proto.internal.v1.ShardScans;
import io.byssus.proto.internal.v1.ShardView;
import io.byssus.testkit.RandomRuns;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many scans of a real shard in one call, of which some records have expired. */
class ScansOfShardTest {
  private static final int PARTITIONS = 6;
  private static final int SORT_KEYS = 40;

  @TempDir Path directory;
  private AppliedReplica applied;
  private Barriers barriers;
  private ReadWaits waits;
  private ReadViews views;

  @BeforeEach
  void open() {
    applied = new AppliedReplica(directory, System::nanoTime);
    waits = new ReadWaits(1);
    barriers = new Barriers(new MarkAppender(() -> applied.wal, new SimpleMeterRegistry()));
    views = new ReadViews(waits, barriers, new ResultTimes(ClusterImage::empty, false, () -> 0));
  }

  @AfterEach
  void close() {
    waits.close();
    barriers.close();
    applied.close();
  }

  private List<ShardScanResult> read(List<ShardScanRequest> scans, long maxBytes) {
    ShardScans asked =
        ShardScans.newBuilder().setView(ShardView.getDefaultInstance()).addAllScans(scans).build();
    return new MultiRead<ShardScanResult, ShardScanResults>(
            shard -> applied.replica, views, maxBytes)
        .run(List.of(new ScansOfShard(NAMESPACE, asked)))
        .join()
        .get(0)
        .getResultsList();
  }

  private static ShardScanRequest.Builder scan(String partitionKey) {
    return ShardScanRequest.newBuilder().setPartitionKey(ByteString.copyFromUtf8(partitionKey));
  }

  private static List<String> sortKeys(ShardScanResponse piece) {
    return piece.getRecordsList().stream().map(r -> r.getSortKey().toStringUtf8()).toList();
  }

  @Test
  @Tag("random")
  void eachScanHasItsRecordsHoweverOftenItIsAskedForTheRest() {
    RandomRuns.of("ScansOfShardTest", 45, 200)
        .run(
            seed -> {
              RandomGenerator random = seed.random();
              List<TreeSet<String>> partitions = change(random);
              List<ShardScanRequest> scans = new ArrayList<>();
              List<List<String>> expected = new ArrayList<>();
              for (int i = 0; i < 25; i++) {
                int partition = random.nextInt(PARTITIONS);
                String start = sortKey(random.nextInt(SORT_KEYS));
                String end = random.nextBoolean() ? "" : sortKey(random.nextInt(SORT_KEYS));
                boolean reverse = random.nextBoolean();
                List<String> all = new ArrayList<>(partitions.get(partition).tailSet(start));
                all.removeIf(key -> !end.isEmpty() && key.compareTo(end) >= 0);
                if (reverse) {
                  Collections.reverse(all);
                }
                expected.add(all);
                scans.add(
                    scan("p" + partition)
                        .setStart(ByteString.copyFromUtf8(start))
                        .setEnd(ByteString.copyFromUtf8(end))
                        .setReverse(reverse)
                        .setLimit(random.nextInt(6))
                        .build());
              }
              assertEquals(expected, readWhole(scans, 1 + random.nextInt(3_000)));
            });
  }

  /** Puts, deletes and lets expire; returns what is left of each partition key. */
  private List<TreeSet<String>> change(RandomGenerator random) {
    List<TreeSet<String>> partitions = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      TreeSet<String> there = new TreeSet<>();
      for (int i = 0; i < SORT_KEYS; i++) {
        String key = sortKey(i);
        switch (random.nextInt(4)) {
          case 0 -> applied.delete("p" + partition, key);
          case 1 -> applied.putExpiring("p" + partition, ScansOfShardTest::sortKey, i, i + 1);
          default -> {
            applied.put("p" + partition, key, random.nextInt(300));
            there.add(key);
          }
        }
      }
      partitions.add(there);
    }
    applied.apply();
    applied.expire();
    return partitions;
  }

  private static String sortKey(int number) {
    return String.format("s%02d", number);
  }

  /** Asks again after each piece until all scans are at their ends. */
  private List<List<String>> readWhole(List<ShardScanRequest> scans, long maxBytes) {
    List<List<String>> read = new ArrayList<>();
    scans.forEach(scan -> read.add(new ArrayList<>()));
    List<ShardScanRequest> left = new ArrayList<>(scans);
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < scans.size(); i++) {
      places.add(i);
    }
    while (!places.isEmpty()) {
      List<ShardScanResult> results = read(places.stream().map(left::get).toList(), maxBytes);
      assertTrue(results.get(0).hasPiece(), "the first has always room");
      List<Integer> next = new ArrayList<>();
      for (int i = 0; i < results.size(); i++) {
        int place = places.get(i);
        ShardScanResult result = results.get(i);
        if (result.hasError()) {
          assertEquals(ErrorCode.OVERLOADED.name(), result.getError().getReason());
          next.add(place);
          continue;
        }
        List<String> piece = sortKeys(result.getPiece());
        read.get(place).addAll(piece);
        long limit = left.get(place).getLimit();
        assertTrue(limit == 0 || piece.size() <= limit);
        if (!result.getPiece().getEnd()) {
          ByteString last = ByteString.copyFromUtf8(piece.get(piece.size() - 1));
          ShardScanRequest.Builder rest = left.get(place).toBuilder();
          left.set(
              place,
              rest.getReverse()
                  ? rest.setBefore(last).build()
                  : rest.setStart(last).setAfterStart(true).build());
          next.add(place);
        }
      }
      places = next;
    }
    return read;
  }

  @Test
  void whatHasRecordsDoesNotCrossManyExpiredOnesForMore() {
    applied.put("p", "a", 1);
    for (int from = 0; from < 60_000; from += 1_000) {
      applied.putExpiring("p", i -> String.format("m%06d", i), from, from + 1_000);
    }
    applied.put("p", "z", 1);
    applied.apply();
    applied.expire();
    ShardScanRequest first = scan("p").setLimit(1).build();
    ShardScanRequest rest =
        scan("p").setStart(ByteString.copyFromUtf8("a")).setAfterStart(true).build();
    List<ShardScanResult> results = read(List.of(first, rest), 0);
    assertEquals(List.of("a"), sortKeys(results.get(0).getPiece()));
    assertFalse(results.get(0).getPiece().getEnd());
    assertEquals(List.of("z"), sortKeys(results.get(1).getPiece()));
    assertTrue(results.get(1).getPiece().getEnd());
  }
}
