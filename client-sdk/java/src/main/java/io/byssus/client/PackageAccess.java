package io.byssus.client;

import com.google.protobuf.ByteString;
import io.byssus.client.MultiGetResult.KeyResult;
import io.byssus.client.MultiScanResult.ScanResult;
import io.byssus.client.internal.Access;
import io.byssus.client.internal.SessionPositions;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldProblem;
import io.byssus.proto.kv.v1.ReadContext;
import io.byssus.proto.kv.v1.ScanRequest;
import java.util.List;

/** Implements {@link Access} inside the package whose members it exposes. */
final class PackageAccess extends Access {
  @Override
  public Key key(ByteString partitionKey, ByteString sortKey) {
    return Key.of(partitionKey, sortKey);
  }

  @Override
  public ByteString partitionKey(Key key) {
    return key.partition();
  }

  @Override
  public ByteString sortKey(Key key) {
    return key.sort();
  }

  @Override
  public ScanRequest toProto(Scan scan) {
    return scan.toProto();
  }

  @Override
  public io.byssus.proto.kv.v1.Consistency toProto(Consistency consistency) {
    return consistency.toProto();
  }

  @Override
  public ByteString toProto(PageToken token) {
    return token.bytes();
  }

  @Override
  public PageToken pageToken(ByteString bytes) {
    return PageToken.of(bytes);
  }

  @Override
  public SessionPositions positions(Session session) {
    return session.positions();
  }

  @Override
  public StoredRecord record(
      Key key, ByteString value, long version, long expiresMillis, ReadContext context) {
    return new StoredRecord(key, value, version, expiresMillis, context);
  }

  @Override
  public RecordVersion recordVersion(io.byssus.proto.kv.v1.RecordVersion version) {
    return RecordVersion.of(version);
  }

  @Override
  public KeyResult keyResult(Key key, StoredRecord record, ByssusClientException failure) {
    return new KeyResult(key, record, failure);
  }

  @Override
  public ScanResult scanResult(Scan scan, ScanPage page, ByssusClientException failure) {
    return new ScanResult(scan, page, failure);
  }

  @Override
  public ByssusClientException failed(ErrorCode code, String message, Throwable cause) {
    return switch (code) {
      case NAMESPACE_NOT_FOUND -> new NamespaceNotFoundException(code, message, cause);
      case NAMESPACE_EXISTS, CLUSTER_EXISTS, NODE_ID_IN_USE ->
          new AlreadyExistsException(code, message, cause);
      case SESSION_LOST -> new SessionLostException(-1, message, cause);
      case OVERLOADED, SHARD_LAGGING -> new OverloadedException(code, message, cause);
      case DEADLINE_PASSED -> new DeadlineExceededException(code, message, cause);
      case NO_REPLICA,
          REPLICA_BEHIND,
          SHARD_NOT_HERE,
          SHUTTING_DOWN,
          NOT_LEADER,
          CONTROL_PLANE_UNAVAILABLE,
          LOG_UNAVAILABLE ->
          new UnavailableException(code, message, cause);
      default -> new RefusedException(code, message, cause);
    };
  }

  @Override
  public ByssusClientException invalid(
      String message, List<FieldProblem> problems, Throwable cause) {
    return new InvalidRequestException(message, problems, cause);
  }

  @Override
  public SessionLostException sessionLost(int shard, String message, Throwable cause) {
    return new SessionLostException(shard, message, cause);
  }

  @Override
  public ByssusClientException notWritten(ErrorCode code, String message, Throwable cause) {
    return new NotWrittenException(code, message, cause);
  }

  @Override
  public ByssusClientException indeterminate(String message, Throwable cause) {
    return new IndeterminateException(ErrorCode.INDETERMINATE, message, cause);
  }

  @Override
  public ByssusClientException interrupted(String message, Throwable cause) {
    return new CallInterruptedException(ErrorCode.DEADLINE_PASSED, message, cause);
  }

  @Override
  public void add(ResultReport report, ReadContext read) {
    report.add(read);
  }
}
