package io.byssus.dispatcher.reads;

import com.google.protobuf.ByteString;
import io.byssus.clustermap.scans.PageTokens;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldChecks;
import io.byssus.model.Limits;
import io.byssus.model.Position;
import io.byssus.proto.kv.v1.GetBatchRequest;
import io.byssus.proto.kv.v1.GetRequest;
import io.byssus.proto.kv.v1.ListVersionsRequest;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.ReadChangesRequest;
import io.byssus.proto.kv.v1.ReadChunkRequest;
import io.byssus.proto.kv.v1.ReadOptions;
import io.byssus.proto.kv.v1.ResolveRequest;
import io.byssus.proto.kv.v1.ScanRequest;
import io.byssus.proto.kv.v1.ScanShardRequest;

/**
 * Holds reads to the limits of {@link Limits} and of the protocol's comments. Every method finds
 * all that is wrong with a request before it throws one {@link ErrorCode#INVALID_REQUEST}.
 */
public final class ReadChecks {
  private final FieldChecks fields = new FieldChecks();

  private ReadChecks(String namespace) {
    fields.namespace("namespace", namespace);
  }

  /** Checks a request. */
  public static void check(ResolveRequest request) {
    new ReadChecks(request.getNamespace()).fields.finish();
  }

  /** Checks a request. */
  public static void check(GetRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.fields.key("key", request.getKey());
    checks.readOptions(request.getOptions());
    checks.fields.finish();
  }

  /** Checks the batch itself. An invalid read fails without affecting the others. */
  public static void check(GetBatchRequest request) {
    FieldChecks fields = new FieldChecks();
    fields.count("reads", request.getReadsCount(), Limits.MAX_BATCHED_GETS);
    fields.finish();
    for (int i = 0; i < request.getReadsCount(); i++) {
      // Permissions are checked only for the namespace of the batch.
      if (!request.getReads(i).getGet().getNamespace().equals(request.getNamespace())) {
        fields.problem(
            "reads[" + i + "].get.namespace",
            "must equal the namespace of the batch; send one batch for each namespace");
      }
    }
    fields.finish();
  }

  /** Checks a request. */
  public static void check(MultiGetRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.fields.count("keys", request.getKeysCount(), Limits.MAX_MULTI_GET_KEYS);
    for (int i = 0; i < request.getKeysCount(); i++) {
      if (!FieldChecks.isValid(request.getKeys(i))) {
        checks.fields.key("keys[" + i + "]", request.getKeys(i));
      }
    }
    checks.readOptions(request.getOptions());
    checks.fields.finish();
  }

  /** Checks a request. */
  public static void check(ScanRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.scan("", request);
    checks.readOptions(request.getOptions());
    checks.fields.finish();
  }

  /** Checks a request. */
  public static void check(MultiScanRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.fields.count("scans", request.getScansCount(), Limits.MAX_MULTI_GET_KEYS);
    for (int i = 0; i < request.getScansCount(); i++) {
      ScanRequest scan = request.getScans(i);
      String field = "scans[" + i + "].";
      if (!scan.getNamespace().isEmpty()) {
        checks.fields.problem(
            field + "namespace",
            "must not be set; all scans use the namespace of the enclosing request");
      }
      if (scan.hasOptions()) {
        checks.fields.problem(
            field + "options",
            "must not be set; all scans use the options of the enclosing request");
      }
      checks.scan(field, scan);
    }
    checks.readOptions(request.getOptions());
    checks.fields.finish();
  }

  /** What a scan reads of its namespace. */
  private void scan(String prefix, ScanRequest scan) {
    ByteString partitionKey = scan.getPartitionKey();
    fields.partitionKey(prefix + "partition_key", partitionKey);
    fields.sortKey(prefix + "prefix", partitionKey, scan.getPrefix());
    fields.sortKey(prefix + "range.start", partitionKey, scan.getRange().getStart());
    fields.sortKey(prefix + "range.end", partitionKey, scan.getRange().getEnd());
    pageToken(prefix + "page_token", scan.getPageToken());
  }

  /** Checks a request. */
  public static void check(ScanShardRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.pageToken("page_token", request.getPageToken());
    checks.readOptions(request.getOptions());
    checks.fields.finish();
  }

  /** Checks a request. */
  public static void check(ListVersionsRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.fields.key("key", request.getKey());
    checks.fields.versions(request.getFromVersion(), request.getToVersion());
    checks.fields.atMost(
        "limit",
        Integer.toUnsignedLong(request.getLimit()),
        Limits.MAX_LISTED_VERSIONS,
        "versions");
    checks.pageToken("page_token", request.getPageToken());
    checks.readOptions(request.getOptions());
    checks.fields.finish();
  }

  /** Checks a request. */
  public static void check(ReadChangesRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.fields.changes(request);
    checks.fields.finish();
  }

  /** Checks a request. */
  public static void check(ReadChunkRequest request) {
    ReadChecks checks = new ReadChecks(request.getNamespace());
    checks.fields.chunk(request);
    checks.fields.finish();
  }

  private void pageToken(String field, ByteString token) {
    if (!token.isEmpty() && PageTokens.decode(token).isEmpty()) {
      fields.problem(field, "is not a next_page_token from an earlier response");
    }
  }

  private void readOptions(ReadOptions options) {
    fields.readLevel("options", options.getConsistency(), options.getMaxStalenessMs());
    fields.criticality("options.criticality", options.getCriticality());
    options
        .getSessionTokenMap()
        .forEach(
            (shard, position) -> {
              if (position != Position.NONE && Position.incarnation(position) == 0) {
                fields.problem(
                    "options.session_token[" + shard + "]", "is not a valid log position");
              }
            });
  }
}
