package io.byssus.client.internal.reads;

import static io.byssus.client.internal.Access.access;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClientException;
import io.byssus.client.MultiScanResult;
import io.byssus.client.MultiScanResult.ScanResult;
import io.byssus.client.Scan;
import io.byssus.client.ScanPage;
import io.byssus.client.StoredRecord;
import io.byssus.client.calls.CallFailure;
import io.byssus.client.internal.ReadTerms;
import io.byssus.client.internal.reads.MultiReads.Taken;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ScanResponse;
import java.util.ArrayList;
import java.util.List;

/** The scans of a multi-scan, each with the page that it has so far. */
final class ScanReads implements MultiReads<MultiScanRequest, MultiScanResponse, MultiScanResult> {
  private final String namespace;
  private final ReadTerms terms;
  private final List<Page> pages = new ArrayList<>();

  /** The page of one scan. */
  private static final class Page {
    final Scan scan;
    final ScanProgress progress;
    final List<StoredRecord> records = new ArrayList<>();
    long bytes;
    ByssusClientException failure;

    Page(Scan scan, ScanProgress progress) {
      this.scan = scan;
      this.progress = progress;
    }

    /** Returns whether the page is whole. */
    boolean take(ScanResponse piece) {
      for (StoredRecord record : progress.take(piece)) {
        records.add(record);
        bytes += record.valueBytes();
      }
      failure = null;
      return progress.isDone() || bytes >= Limits.MAX_RESPONSE_BYTES;
    }

    ScanResult result() {
      return failure == null
          ? access().scanResult(scan, new ScanPage(records, progress.nextPage()), null)
          : access().scanResult(scan, null, failure);
    }
  }

  ScanReads(String namespace, List<Scan> scans, ReadTerms terms) {
    this.namespace = namespace;
    this.terms = terms;
    scans.forEach(scan -> pages.add(begin(scan)));
  }

  private Page begin(Scan scan) {
    return new Page(scan, new ScanProgress(namespace, scan, terms));
  }

  @Override
  public int size() {
    return pages.size();
  }

  @Override
  public ByteString partitionKey(int place) {
    return pages.get(place).progress.partitionKey();
  }

  @Override
  public int bytes(int place) {
    return pages.get(place).progress.rest().getSerializedSize();
  }

  @Override
  public ReadMethod<MultiScanRequest, MultiScanResponse> method() {
    return ReadMethod.MULTI_SCAN;
  }

  @Override
  public MultiScanRequest request(List<Integer> places, ReadOptions options) {
    MultiScanRequest.Builder request =
        MultiScanRequest.newBuilder().setNamespace(namespace).setOptions(options);
    places.forEach(place -> request.addScans(pages.get(place).progress.rest()));
    return request.build();
  }

  @Override
  public List<Taken> take(List<Integer> places, MultiScanResponse answer, SessionView view) {
    List<Taken> taken = new ArrayList<>(answer.getResultsCount());
    for (int i = 0; i < answer.getResultsCount() && i < places.size(); i++) {
      taken.add(take(pages.get(places.get(i)), answer.getResults(i), view));
    }
    return taken;
  }

  private Taken take(Page page, io.byssus.proto.kv.v1.ScanResult result, SessionView view) {
    if (!result.hasPage()) {
      return Taken.failed(CallFailure.of(result.getError()));
    }
    ScanResponse piece = result.getPage();
    if (!view.expected(page.progress.partitionKey(), piece.getContext().getShard())) {
      return Taken.FROM_ANOTHER_SHARD;
    }
    return terms
        .results()
        .accept(piece.getContext())
        .map(Taken::failed)
        .orElseGet(() -> page.take(piece) ? Taken.WHOLE : Taken.UNFINISHED);
  }

  @Override
  public void failed(int place, ByssusClientException failure) {
    pages.get(place).failure = failure;
  }

  @Override
  public void restart() {
    pages.replaceAll(page -> begin(page.scan));
  }

  @Override
  public boolean hasFailed(int place) {
    return pages.get(place).failure != null;
  }

  @Override
  public MultiScanResult result() {
    return new MultiScanResult(pages.stream().map(Page::result).toList());
  }
}
