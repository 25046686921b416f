package io.byssus.dispatcher.writes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.byssus.model.ErrorCode;
import io.byssus.model.FieldChecks;
import io.byssus.model.Limits;
import io.byssus.proto.kv.v1.Acknowledgement;
import io.byssus.proto.kv.v1.DeleteRequest;
import io.byssus.proto.kv.v1.IncrementRequest;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.PutRequest;
import io.byssus.proto.kv.v1.StreamedWrite;
import io.byssus.proto.kv.v1.WriteBatchRequest;
import io.byssus.proto.kv.v1.WriteEntry;
import io.byssus.proto.kv.v1.WriteOperation;
import io.byssus.proto.kv.v1.WriteOptions;
import io.byssus.proto.kv.v1.WriteStreamOpen;
import io.byssus.proto.kv.v1.WriterStamp;
import io.byssus.proto.log.v1.Condition;
import io.byssus.proto.log.v1.ConflictRule;
import io.byssus.proto.log.v1.Lifetime;
import io.byssus.proto.log.v1.MustHaveTag;
import io.byssus.proto.log.v1.NamespaceRules;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Holds writes to the limits of {@link Limits} and of the protocol's comments. Every method finds
 * all that is wrong with a request before it throws one {@link ErrorCode#INVALID_REQUEST}.
 *
 * <p>No write may pass that the log's readers would not take for one: it would be acknowledged and
 * applied as nothing.
 */
public final class WriteChecks {
  /** The place of an operation that is the request itself. */
  private static final int SINGLE = -1;

  private final FieldChecks fields = new FieldChecks();

  private WriteChecks() {}

  /** Checks a request. */
  public static void check(PutRequest request) {
    WriteChecks checks = ofRecord(request.getNamespace(), request.getKey(), request.getOptions());
    checks.value(SINGLE, "value", request.getValue());
    checks.condition(SINGLE, request.hasCondition(), request.getCondition());
    checks.lifetime(SINGLE, request.hasLifetime(), request.getLifetime());
    checks.fields.finish();
  }

  /** Checks a request. */
  public static void check(DeleteRequest request) {
    WriteChecks checks = ofRecord(request.getNamespace(), request.getKey(), request.getOptions());
    checks.condition(SINGLE, request.hasCondition(), request.getCondition());
    checks.fields.finish();
  }

  /** Checks a request. */
  public static void check(IncrementRequest request) {
    WriteChecks checks = ofRecord(request.getNamespace(), request.getKey(), request.getOptions());
    checks.condition(SINGLE, request.hasCondition(), request.getCondition());
    checks.lifetime(SINGLE, request.hasLifetime(), request.getLifetime());
    checks.fields.finish();
  }

  /** Has checked what all writes of a single record have. */
  private static WriteChecks ofRecord(String namespace, Key key, WriteOptions options) {
    WriteChecks checks = new WriteChecks();
    checks.fields.namespace("namespace", namespace);
    checks.fields.key("key", key);
    checks.writeOptions(options);
    return checks;
  }

  /** Checks a request. */
  public static void check(WriteBatchRequest request) {
    WriteChecks checks = new WriteChecks();
    checks.fields.namespace("namespace", request.getNamespace());
    checks.fields.partitionKey("partition_key", request.getPartitionKey());
    checks.operations(request.getPartitionKey(), request.getOperationsList());
    checks.writeOptions(request.getOptions());
    checks.fields.finish();
  }

  static void check(WriteStreamOpen open) {
    WriteChecks checks = new WriteChecks();
    checks.fields.namespace("open.namespace", open.getNamespace());
    checks.acknowledgement("open.acknowledgement", open.getAcknowledgement());
    if (!open.getWriterId().isEmpty()) {
      checks.fields.writerId("open.writer_id", open.getWriterId());
      if (open.getNamespaceId() == 0) {
        checks.fields.problem(
            "open.namespace_id", "is missing; it is required if writer_id is set");
      }
    }
    checks.fields.finish();
  }

  /** Checks the terms of an entry. */
  static void check(WriteEntry entry) {
    WriteChecks checks = new WriteChecks();
    checks.fields.namespace("namespace", entry.getNamespace());
    if (entry.getNamespaceId() == 0) {
      checks.fields.problem("namespace_id", "is missing; call the Resolve RPC to get it");
    }
    checks.fields.writerId("writer_id", entry.getWriterId());
    checks.acknowledgement("acknowledgement", entry.getAcknowledgement());
    checks.fields.criticality("criticality", entry.getCriticality());
    checks.fields.finish();
  }

  /**
   * A write of a stream.
   *
   * @param stamped whether the stream was opened with a writer
   */
  static void check(StreamedWrite write, boolean stamped) {
    WriteChecks checks = new WriteChecks();
    checks.fields.partitionKey("partition_key", write.getPartitionKey());
    checks.operations(write.getPartitionKey(), write.getOperationsList());
    if (stamped) {
      checks.fields.sequence("", write.getSequence(), write.getLowestOpen());
    } else if (write.getSequence() != 0
        || write.getLowestOpen() != 0
        || write.getAcceptUntilMs() != 0) {
      checks.fields.problem("sequence", "is set, but the stream was opened without a writer_id");
    }
    checks.fields.finish();
  }

  /**
   * What only the rules of the namespace tell.
   *
   * @param batch whether the write came as a list of operations, which errors then name
   */
  static void check(Write write, boolean batch, NamespaceRules rules) {
    boolean versioned = rules.getConflictRule() == ConflictRule.VERSION;
    WriteChecks checks = new WriteChecks();
    for (int i = 0; i < write.getOperationsCount(); i++) {
      Operation operation = write.getOperations(i);
      int at = batch ? i : SINGLE;
      if (!versioned && operation.getVersion() != 0) {
        checks.fields.problem(
            field(at, "version"),
            "is "
                + Long.toUnsignedString(operation.getVersion())
                + "; only 0 is allowed, because '"
                + rules.getName()
                + "' is a LOG_ORDER namespace, in which the log assigns versions");
      } else if (versioned && operation.hasIncrement()) {
        checks.fields.problem(
            field(at, batch ? "increment" : "delta"),
            "is not allowed in '" + rules.getName() + "', a VERSION namespace");
      } else if (versioned && operation.getVersion() == 0) {
        checks.fields.problem(
            field(at, "version"),
            "is missing; '"
                + rules.getName()
                + "' is a VERSION namespace, so the writer must supply a version of at least 1");
      }
    }
    checks.fields.finish();
  }

  private void operations(ByteString partitionKey, List<WriteOperation> operations) {
    int count = operations.size();
    fields.count("operations", count, Limits.MAX_BATCH_OPERATIONS);
    Set<ByteString> sortKeys = count == 1 ? Set.of() : new HashSet<>();
    long bytes = partitionKey.size();
    for (int i = 0; i < count; i++) {
      WriteOperation operation = operations.get(i);
      if (partitionKey.size() + operation.getSortKey().size() > Limits.MAX_KEY_BYTES) {
        fields.sortKey(field(i, "sort_key"), partitionKey, operation.getSortKey());
      }
      if (count > 1 && !sortKeys.add(operation.getSortKey())) {
        fields.problem(
            field(i, "sort_key"), "appears twice in the batch; each record may appear only once");
      }
      operation(i, operation);
      bytes +=
          operation.getSortKey().size()
              + operation.getPut().size()
              + operation.getCondition().getValueEquals().size()
              + operation.getCondition().getTagIn().getSerializedSize();
    }
    if (bytes > Limits.MAX_BATCH_BYTES) {
      fields.problem(
          "operations",
          "contain "
              + bytes
              + " bytes of keys, values and comparison values; the limit is "
              + Limits.MAX_BATCH_BYTES);
    }
  }

  private void operation(int at, WriteOperation operation) {
    switch (operation.getActionCase()) {
      case PUT -> value(at, "put", operation.getPut());
      case ACTION_NOT_SET ->
          fields.problem("operations[" + at + "]", "must set one of put, remove or increment");
      case INCREMENT -> known(at, "increment", operation.getIncrement());
      case REMOVE -> {}
    }
    condition(at, operation.hasCondition(), operation.getCondition());
    if (operation.hasLifetime() && operation.hasRemove()) {
      fields.problem(field(at, "lifetime"), "is only allowed with put and increment");
    } else {
      lifetime(at, operation.hasLifetime(), operation.getLifetime());
    }
  }

  private void value(int at, String name, ByteString value) {
    if (value.size() > Limits.MAX_VALUE_BYTES) {
      fields.atMost(field(at, name), value.size(), Limits.MAX_VALUE_BYTES, "bytes");
    }
  }

  private void condition(int at, boolean given, Condition condition) {
    if (!given) {
      return;
    }
    known(at, "condition", condition);
    known(at, "condition", condition.getAbsent());
    known(at, "condition", condition.getPresent());
    switch (condition.getTestCase()) {
      case VALUE_EQUALS -> value(at, "condition.value_equals", condition.getValueEquals());
      case TEST_NOT_SET ->
          fields.problem(
              field(at, "condition"),
              "must set one of absent, present, version_equals, value_equals or tag_in");
      case TAG_IN -> tags(at, condition.getTagIn());
      case ABSENT, PRESENT, VERSION_EQUALS -> {}
    }
  }

  private void tags(int at, MustHaveTag tags) {
    int count = tags.getTagsCount();
    if (count == 0 || count > Limits.MAX_CONDITION_TAGS) {
      fields.problem(
          field(at, "condition.tag_in"),
          "has " + count + " tags; 1 to " + Limits.MAX_CONDITION_TAGS + " are allowed");
      return;
    }
    known(at, "condition.tag_in", tags);
    tags.getTagsList().forEach(tag -> known(at, "condition.tag_in", tag));
  }

  private void lifetime(int at, boolean given, Lifetime lifetime) {
    if (!given) {
      return;
    }
    known(at, "lifetime", lifetime);
    known(at, "lifetime", lifetime.getUnending());
    switch (lifetime.getUntilCase()) {
      case TTL_MS -> {
        if (lifetime.getTtlMs() < 1 || lifetime.getTtlMs() > Limits.MAX_TTL_MILLIS) {
          fields.problem(
              field(at, "lifetime.ttl_ms"),
              "is "
                  + Long.toUnsignedString(lifetime.getTtlMs())
                  + "; 1 to "
                  + Limits.MAX_TTL_MILLIS
                  + " is allowed");
        }
      }
      case EXPIRES_MS -> {
        if (lifetime.getExpiresMs() < 1) {
          fields.problem(
              field(at, "lifetime.expires_ms"),
              "is " + lifetime.getExpiresMs() + "; it must be at least 1");
        }
      }
      case UNTIL_NOT_SET ->
          fields.problem(field(at, "lifetime"), "must set one of ttl_ms, expires_ms or unending");
      case UNENDING -> {}
    }
  }

  /**
   * These messages go into the log as they are, and every replica halts on what it does not know.
   */
  private void known(int at, String name, Message message) {
    if (!message.getUnknownFields().isEmpty()) {
      fields.problem(
          field(at, name),
          "has a field that this dispatcher does not support: Protobuf field number "
              + message.getUnknownFields().asMap().keySet().iterator().next());
    }
  }

  private void writeOptions(WriteOptions options) {
    acknowledgement("options.acknowledgement", options.getAcknowledgement());
    fields.criticality("options.criticality", options.getCriticality());
    if (options.hasStamp()) {
      WriterStamp stamp = options.getStamp();
      fields.writerId("options.stamp.writer_id", stamp.getWriterId());
      fields.sequence("options.stamp.", stamp.getSequence(), stamp.getLowestOpen());
      if (options.getNamespaceId() == 0) {
        fields.problem(
            "options.namespace_id", "is missing; it is required if options.stamp is set");
      }
    }
  }

  private void acknowledgement(String field, Acknowledgement acknowledgement) {
    if (acknowledgement == Acknowledgement.UNRECOGNIZED) {
      fields.problem(field, "is not supported; use LOGGED or APPLIED");
    }
  }

  /** The name of an operation's field; made only where there is a problem to tell of. */
  private static String field(int at, String name) {
    return at == SINGLE ? name : "operations[" + at + "]." + name;
  }
}
