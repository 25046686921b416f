package io.byssus.dispatcher;

import static io.byssus.dispatcher.TestCluster.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import io.byssus.proto.kv.v1.ScanResult;
import io.byssus.proto.kv.v1.SortKeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Multi-scans over all shards through a real dispatcher; single scans are the reference. */
@Tag("integration")
class MultiScanTest {
  private static final int PARTITIONS = 12;

  private TestCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new TestCluster(2);
    for (int p = 0; p < PARTITIONS; p++) {
      for (int s = 0; s < p; s++) {
        cluster.put("p" + p, "s" + s, p + "/" + s);
      }
    }
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private static ScanRequest.Builder scan(int partition) {
    return ScanRequest.newBuilder().setPartitionKey(bytes("p" + partition));
  }

  /** Every kind of selection, with and without a limit. */
  private static List<ScanRequest> scans() {
    List<ScanRequest> scans = new ArrayList<>();
    for (int p = 0; p < PARTITIONS; p++) {
      scans.add(scan(p).build());
      scans.add(scan(p).setLimit(3).build());
      scans.add(scan(p).setLimit(2).setReverse(true).build());
      scans.add(scan(p).setPrefix(bytes("s1")).setReverse(true).build());
      SortKeyRange range = SortKeyRange.newBuilder().setStart(bytes("s2")).build();
      scans.add(scan(p).setRange(range).setLimit(4).build());
    }
    return scans;
  }

  private static MultiScanRequest request(List<ScanRequest> scans) {
    return MultiScanRequest.newBuilder()
        .setNamespace(TestCluster.NAMESPACE)
        .addAllScans(scans)
        .build();
  }

  private MultiScanResponse multiScan(List<ScanRequest> scans) {
    return cluster.kv(Duration.ofSeconds(10)).multiScan(request(scans));
  }

  private void check(List<ScanRequest> scans, MultiScanResponse answer) {
    assertEquals(scans.size(), answer.getResultsCount());
    for (int i = 0; i < scans.size(); i++) {
      ScanResponse page = answer.getResults(i).getPage();
      ScanRequest single = scans.get(i).toBuilder().setNamespace(TestCluster.NAMESPACE).build();
      List<ScanRecord> expected = new ArrayList<>();
      ByteString next = ByteString.EMPTY;
      for (Iterator<ScanResponse> pieces = cluster.kv().scan(single); pieces.hasNext(); ) {
        ScanResponse piece = pieces.next();
        expected.addAll(piece.getRecordsList());
        next = piece.getNextPageToken();
      }
      assertEquals(expected, page.getRecordsList(), "scan " + i);
      assertEquals(next.isEmpty(), page.getNextPageToken().isEmpty(), "scan " + i);
    }
  }

  @Test
  void pagesAreThoseOfSingleScansWithOneCallPerServer() {
    MultiScanResponse answer = multiScan(scans());
    assertTrue(cluster.server(1).calls("multiScan") <= 1);
    assertTrue(cluster.server(2).calls("multiScan") <= 1);
    check(scans(), answer);
  }

  @Test
  void aPageGoesOnWhereTheOneBeforeEnded() {
    List<ScanRequest> first = List.of(scan(9).setLimit(4).build(), scan(7).build());
    ScanResponse page = multiScan(first).getResults(0).getPage();
    ScanRequest next = first.get(0).toBuilder().setPageToken(page.getNextPageToken()).build();
    List<ScanRequest> second = List.of(scan(3).setReverse(true).build(), next);
    MultiScanResponse answer = multiScan(second);
    check(second, answer);
    assertEquals(bytes("s4"), answer.getResults(1).getPage().getRecords(0).getSortKey());
  }

  @Test
  void whatOneServerCannotAnswerIsAskedOfAnother() throws Exception {
    cluster.server(1).failWith(ErrorCode.SHARD_NOT_HERE);
    MultiScanResponse answer = multiScan(scans());
    cluster.server(1).failWith(null);
    check(scans(), answer);
    cluster.server(1).kill();
    check(scans(), multiScan(scans()));
  }

  @Test
  void serversAreUpgradedOneByOne() {
    cluster.server(1).beOlder(true);
    for (int i = 0; i < 5; i++) {
      check(scans(), multiScan(scans()));
    }
    cluster.server(2).beOlder(true);
    ScanResult result = multiScan(scans()).getResults(0);
    assertEquals(ErrorCode.NOT_SUPPORTED.name(), result.getError().getReason());
    assertTrue(result.getError().getMessage().contains("upgrade it"), result::toString);
    cluster.server(1).beOlder(false);
    cluster.server(2).beOlder(false);
    check(scans(), multiScan(scans()));
  }

  @Test
  void anAnswerFitsEveryClientAndTheRestCanBeAskedFor() {
    ByteString value = ByteString.copyFrom(new byte[Limits.MAX_VALUE_BYTES / 2]);
    for (int i = 0; i < 18; i++) {
      cluster
          .kv()
          .put(
              TestCluster.putRequest("large" + i % 3, "s" + i, "").toBuilder()
                  .setValue(value)
                  .build());
    }
    List<ScanRequest> left =
        new ArrayList<>(
            IntStream.range(0, 3)
                .mapToObj(i -> ScanRequest.newBuilder().setPartitionKey(bytes("large" + i)).build())
                .toList());
    List<String> read = new ArrayList<>();
    int calls = 0;
    while (!left.isEmpty()) {
      // The client of this test takes no more than gRPC does where nothing is set.
      MultiScanResponse answer = multiScan(left);
      assertTrue(answer.getSerializedSize() <= Limits.MAX_ANSWER_BYTES);
      List<ScanRequest> next = new ArrayList<>();
      for (int i = 0; i < left.size(); i++) {
        ScanResult result = answer.getResults(i);
        if (result.hasError()) {
          assertEquals(ErrorCode.OVERLOADED.name(), result.getError().getReason());
          next.add(left.get(i));
          continue;
        }
        result.getPage().getRecordsList().forEach(r -> read.add(r.getSortKey().toStringUtf8()));
        ByteString token = result.getPage().getNextPageToken();
        if (!token.isEmpty()) {
          next.add(left.get(i).toBuilder().setPageToken(token).build());
        }
      }
      left = next;
      calls++;
    }
    assertEquals(18, read.size(), read::toString);
    assertEquals(18, read.stream().distinct().count(), read::toString);
    assertTrue(calls <= 4, "9 MiB took " + calls + " calls");
  }

  @Test
  void aRequestPastItsLimitsNamesThem() {
    ScanRequest own =
        scan(1)
            .setNamespace(TestCluster.NAMESPACE)
            .setOptions(ReadOptions.getDefaultInstance())
            .build();
    ByssusException refused =
        TestCluster.failure(
            () -> multiScan(List.of(scan(0).build(), own, ScanRequest.getDefaultInstance())));
    assertEquals(
        List.of("scans[1].namespace", "scans[1].options", "scans[2].partition_key"),
        refused.problems().stream().map(problem -> problem.field()).toList());
    assertEquals(
        "scans", TestCluster.failure(() -> multiScan(List.of())).problems().get(0).field());
    List<ScanRequest> many =
        IntStream.rangeClosed(0, 1_000).mapToObj(i -> scan(1).build()).toList();
    assertTrue(TestCluster.failure(() -> multiScan(many)).getMessage().contains("1000"));
    ByteString token =
        multiScan(List.of(scan(9).setLimit(1).build())).getResults(0).getPage().getNextPageToken();
    ByssusException other =
        TestCluster.failure(() -> multiScan(List.of(scan(8).setPageToken(token).build())));
    assertEquals("scans[0].page_token", other.problems().get(0).field());
  }
}
