package io.byssus.client.internal.reads;

import static io.byssus.client.internal.Access.access;

import com.google.protobuf.ByteString;
import io.byssus.client.Key;
import io.byssus.client.PageToken;
import io.byssus.client.Scan;
import io.byssus.client.StoredRecord;
import io.byssus.client.internal.ReadTerms;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ScanRecord;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * How far a scan has come: what to ask for next, on whichever dispatcher, so that no record is lost
 * or comes twice. Not safe for several threads at once.
 */
public final class ScanProgress {
  private final String namespace;
  private final ScanRequest scan;
  private final ReadTerms terms;
  private ByteString pageToken;
  private long records;
  private boolean ended;

  public ScanProgress(String namespace, Scan scan, ReadTerms terms) {
    this.namespace = namespace;
    this.scan = access().toProto(scan);
    this.terms = terms;
    this.pageToken = this.scan.getPageToken();
  }

  /** The request for what has not come yet. */
  public ScanRequest request(SessionView view) {
    return rest().toBuilder().setNamespace(namespace).setOptions(view.options(terms)).build();
  }

  /** What has not come yet, as one of the scans of a request for many. */
  ScanRequest rest() {
    ScanRequest.Builder request = scan.toBuilder().setPageToken(pageToken);
    if (scan.getLimit() > 0) {
      request.setLimit(scan.getLimit() - records);
    }
    return request.build();
  }

  /** Takes the next piece. */
  public List<StoredRecord> take(ScanResponse piece) {
    ReadContext context = piece.getContext();
    terms.session().saw(context.getShard(), context.getPosition());
    List<StoredRecord> taken = new ArrayList<>(piece.getRecordsCount());
    for (ScanRecord record : piece.getRecordsList()) {
      Key key = access().key(scan.getPartitionKey(), record.getSortKey());
      taken.add(
          access()
              .record(key, record.getValue(), record.getVersion(), record.getExpiresMs(), context));
    }
    records += taken.size();
    pageToken = piece.getNextPageToken();
    ended = pageToken.isEmpty();
    return taken;
  }

  /**
   * Whether everything asked for has come. Only a piece says so: the end of a stream alone does
   * not.
   */
  public boolean isDone() {
    return ended || limitReached();
  }

  /** Where a later scan goes on; empty where the selection is at its end. */
  public Optional<PageToken> nextPage() {
    return ended ? Optional.empty() : Optional.of(access().pageToken(pageToken));
  }

  public ByteString partitionKey() {
    return scan.getPartitionKey();
  }

  public String namespace() {
    return namespace;
  }

  private boolean limitReached() {
    return scan.getLimit() > 0 && records >= scan.getLimit();
  }
}
