package io.byssus.client.internal;

import com.google.protobuf.ByteString;
import io.byssus.client.ByssusClientException;
import io.byssus.client.Consistency;
import io.byssus.client.Key;
import io.byssus.client.MultiGetResult.KeyResult;
import io.byssus.client.MultiScanResult.ScanResult;
import io.byssus.client.PageToken;
import io.byssus.client.RecordVersion;
import io.byssus.client.ResultReport;
import io.byssus.client.Scan;
import io.byssus.client.ScanPage;
import io.byssus.client.Session;
import io.byssus.client.SessionLostException;
import io.byssus.client.StoredRecord;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldProblem;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ScanRequest;
import java.util.List;

/**
 * Gives the internal packages the package-private members of the public types, as the JDK's {@code
 * SharedSecrets} does. Keys and values pass through without a copy.
 *
 * <p>The static initialiser of {@link Key} registers the implementation, and the first call of
 * {@link #access()} forces that initialiser to run. Class initialisation cannot deadlock as long as
 * this class and its implementation have no static initialiser and that of {@code Key} only
 * registers.
 */
public abstract class Access {
  private static volatile Access registered;

  private static final class Holder {
    static final Access INSTANCE = load();
  }

  /** Returns the implementation. */
  public static Access access() {
    return Holder.INSTANCE;
  }

  /** Sets the implementation; only {@link Key} calls this. */
  public static void register(Access implementation) {
    registered = implementation;
  }

  private static Access load() {
    // The first use of Key runs its initialiser, or waits for the thread that runs it.
    var unused = Key.of("");
    return registered;
  }

  public abstract Key key(ByteString partitionKey, ByteString sortKey);

  public abstract ByteString partitionKey(Key key);

  public abstract ByteString sortKey(Key key);

  public final io.byssus.proto.kv.v1.Key toProto(Key key) {
    return io.byssus.proto.kv.v1.Key.newBuilder()
        .setPartitionKey(partitionKey(key))
        .setSortKey(sortKey(key))
        .build();
  }

  public abstract ScanRequest toProto(Scan scan);

  public abstract io.byssus.proto.kv.v1.Consistency toProto(Consistency consistency);

  public abstract ByteString toProto(PageToken token);

  public abstract PageToken pageToken(ByteString bytes);

  public abstract SessionPositions positions(Session session);

  public final StoredRecord record(
      Key key, io.byssus.proto.kv.v1.Record record, ReadContext context) {
    return record(key, record.getValue(), record.getVersion(), record.getExpiresMs(), context);
  }

  public abstract StoredRecord record(
      Key key, ByteString value, long version, long expiresMillis, ReadContext context);

  public abstract RecordVersion recordVersion(io.byssus.proto.kv.v1.RecordVersion version);

  public abstract KeyResult keyResult(Key key, StoredRecord record, ByssusClientException failure);

  public abstract ScanResult scanResult(Scan scan, ScanPage page, ByssusClientException failure);

  /** The exception of a read or an administrative call that failed with this code. */
  public abstract ByssusClientException failed(ErrorCode code, String message, Throwable cause);

  public abstract ByssusClientException invalid(
      String message, List<FieldProblem> problems, Throwable cause);

  public abstract SessionLostException sessionLost(int shard, String message, Throwable cause);

  public abstract ByssusClientException notWritten(ErrorCode code, String message, Throwable cause);

  public abstract ByssusClientException indeterminate(String message, Throwable cause);

  public abstract ByssusClientException interrupted(String message, Throwable cause);

  /** Adds a read to a report. */
  public abstract void add(ResultReport report, ReadContext read);
}
