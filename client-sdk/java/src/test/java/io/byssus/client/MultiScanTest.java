package io.byssus.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.model.ErrorCode;
import io.byssus.proto.kv.v1.MultiScanRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many scans in one call, of dispatchers that answer two records of each at a time. */
@Timeout(30)
@Tag("integration")
final class MultiScanTest {
  private static final int PARTITIONS = 20;

  private FakeCluster cluster;
  private ByssusClient client;
  private Namespace places;

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCluster(2, 4);
    client = cluster.client().retryPolicy(WriteScenario.PATIENT).build();
    places = client.namespace("places");
    for (int p = 0; p < PARTITIONS; p++) {
      for (int s = 0; s < p % 7; s++) {
        places.put(Key.of("p" + p, "s" + s), "");
      }
    }
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  private List<MultiScanRequest> requests() {
    List<MultiScanRequest> requests = new ArrayList<>();
    cluster.dispatchers.forEach(dispatcher -> requests.addAll(dispatcher.multiScans));
    return requests;
  }

  private static List<Scan> scans(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Scan.of("p" + i % PARTITIONS).limit(i % 3 * 2))
        .toList();
  }

  @Test
  void eachScanHasThePageThatItWouldHaveAlone() {
    List<Scan> scans = scans(60);
    List<ScanPage> pages = places.multiScan(scans).pages();
    for (int i = 0; i < scans.size(); i++) {
      ScanPage alone = places.scanPage(scans.get(i));
      assertEquals(keys(alone), keys(pages.get(i)), "scan " + i);
      assertEquals(alone.nextPage(), pages.get(i).nextPage(), "scan " + i);
    }
    assertTrue(requests().size() <= 3, "two records at a time, six at the most");
  }

  private static List<Key> keys(ScanPage page) {
    return page.records().stream().map(StoredRecord::key).toList();
  }

  @Test
  void anyNumberOfScansIsAskedForAThousandAtATime() {
    assertEquals(List.of(), places.multiScan(List.of()).results());
    MultiScanResult result = places.multiScan(scans(2_500));
    assertEquals(2_500, result.pages().size());
    assertTrue(requests().stream().allMatch(request -> request.getScansCount() <= 1_000));
  }

  @Test
  void aScanThatCannotBeReadHasItsFailure() {
    cluster.dispatchers.forEach(
        dispatcher -> dispatcher.readFaults = () -> ErrorCode.REPLICA_HALTED);
    MultiScanResult result = places.multiScan(scans(2));
    assertEquals(ErrorCode.REPLICA_HALTED, result.results().get(1).failure().get().code());
    assertThrows(ByssusClientException.class, result::pages);
  }

  @Test
  void dispatchersOfAnEarlierReleaseSaySo() {
    cluster.dispatchers.forEach(dispatcher -> dispatcher.older = true);
    RefusedException refused =
        assertThrows(RefusedException.class, () -> places.multiScan(scans(2)));
    assertEquals(ErrorCode.NOT_SUPPORTED, refused.code());
    assertTrue(refused.getMessage().contains("upgrade it"), refused.getMessage());
  }

  @Test
  void anAnswerIsOfOneNamespaceThoughTheNameComesToMeanAnother() {
    AtomicInteger calls = new AtomicInteger();
    cluster.dispatchers.forEach(
        dispatcher ->
            dispatcher.readFaults =
                () -> {
                  // Between the first thousand and the second.
                  if (calls.incrementAndGet() == 2) {
                    cluster.namespaces.put("places", 8);
                  }
                  return null;
                });
    List<Scan> scans = IntStream.range(0, 1_500).mapToObj(i -> Scan.of("none" + i)).toList();
    assertEquals(1_500, places.multiScan(scans).pages().size());
    assertEquals(
        List.of(7, 7, 8, 8),
        requests().stream()
            .map(request -> request.getOptions().getNamespaceId())
            .sorted()
            .toList());
  }

  @Test
  void theScanThatIsPastALimitIsNamed() {
    List<Scan> scans = List.of(Scan.of("p"), Scan.of(""));
    InvalidRequestException refused =
        assertThrows(InvalidRequestException.class, () -> places.multiScan(scans));
    assertEquals("scans[1].partition_key", refused.problems().get(0).field());
    CompletionException failed =
        assertThrows(CompletionException.class, () -> places.multiScanAsync(scans).join());
    assertInstanceOf(InvalidRequestException.class, failed.getCause());
  }
}
