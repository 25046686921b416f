package io.byssus.wal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.byssus.model.Formats;
import io.byssus.model.Limits;
import io.byssus.model.Position;
import io.byssus.model.WriteBlocks;
import io.byssus.model.parts.PartRules;
import io.byssus.proto.log.v1.Condition;
import io.byssus.proto.log.v1.Lifetime;
import io.byssus.proto.log.v1.LogRecord;
import io.byssus.proto.log.v1.Operation;
import io.byssus.proto.log.v1.Write;
import io.byssus.proto.log.v1.WriterStamp;
import io.byssus.wal.DecodedRecord.Newer;
import io.byssus.wal.DecodedRecord.Readable;
import io.byssus.wal.DecodedRecord.Undecodable;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells log records from other bytes. The verdict depends on the bytes alone, so that every replica
 * of every release that knows the record's format comes to the same one.
 */
public final class LogRecordCodec {
  private LogRecordCodec() {}

  /** What the bytes of an entry are. */
  public static DecodedRecord decode(byte[] bytes) {
    if (bytes == null || bytes.length == 0) {
      return new Undecodable("the record is empty");
    }
    LogRecord record;
    try {
      record = parse(bytes);
    } catch (InvalidProtocolBufferException e) {
      return new Undecodable("the record cannot be parsed: " + e.getMessage());
    }
    int format = record.getFormatVersion();
    if (format == 0) {
      return new Undecodable("the record has no format version");
    }
    if (Integer.compareUnsigned(format, Formats.HIGHEST) > 0) {
      return new Newer(
          "the record has format "
              + Integer.toUnsignedString(format)
              + "; this release reads up to "
              + Formats.HIGHEST);
    }
    if (hasUnknownFields(record)) {
      return new Newer("the record has a field that this release does not support");
    }
    if (record.hasNamespaceRules()) {
      switch (record.getNamespaceRules().getConflictRule()) {
        case UNRECOGNIZED -> {
          return new Newer("the record has a conflict rule that this release does not support");
        }
        case CONFLICT_RULE_UNSPECIFIED -> {
          return new Undecodable("namespace rules without a conflict rule");
        }
        case LOG_ORDER, VERSION -> {}
      }
      if (Integer.compareUnsigned(record.getNamespaceRules().getMaxVersions(), Limits.MAX_VERSIONS)
          > 0) {
        return new Undecodable(
            "namespace rules that keep more than " + Limits.MAX_VERSIONS + " versions");
      }
    }
    return switch (record.getBodyCase()) {
      case LOAD_FILES -> checkLoad(record);
      case BODY_NOT_SET -> new Newer("the record is of a kind that this release does not support");
      case WRITE, BLOCK -> checkWrites(record);
      case NAMESPACE_CONFIG ->
          record.hasNamespaceRules()
              ? new Readable(record)
              : new Undecodable("a namespace config without rules");
      case INCARNATION_START -> checkIncarnation(record);
      case BARRIER, TICK, DIGEST -> new Readable(record);
      case NAMESPACE_DROP ->
          record.getNamespaceId() == 0
              ? new Undecodable("a namespace deletion without a namespace id")
              : new Readable(record);
    };
  }

  /** Keys and values stay where they are: nobody changes the bytes of a log entry. */
  private static LogRecord parse(byte[] bytes) throws InvalidProtocolBufferException {
    CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    input.enableAliasing(true);
    LogRecord record = LogRecord.parser().parseFrom(input);
    input.checkLastTagWas(0);
    return record;
  }

  private static DecodedRecord checkLoad(LogRecord record) {
    boolean valid =
        record.hasNamespaceRules()
            && record.getNamespaceRules().getNamespaceId() == record.getNamespaceId()
            && record.getNamespaceRules().getChangeRetentionMs() == 0
            && record.getLoadFiles().getManifestSha256().size() == PartRules.HASH_BYTES;
    return valid
        ? new Readable(record)
        : new Undecodable("a load without a manifest or the rules of a staging namespace");
  }

  private static DecodedRecord checkIncarnation(LogRecord record) {
    int incarnation = record.getIncarnationStart().getIncarnation();
    if (incarnation < 1 || incarnation > Position.MAX_INCARNATION) {
      return new Undecodable("incarnation " + Integer.toUnsignedString(incarnation));
    }
    return new Readable(record);
  }

  private static DecodedRecord checkWrites(LogRecord record) {
    String problem = record.hasStamp() ? null : "a write without a writer stamp";
    if (problem == null && record.hasBlock()) {
      problem = WriteBlocks.problem(record.getBlock(), record.getStamp());
    }
    for (int i = 0; problem == null && i < WriteBlocks.count(record); i++) {
      problem = stampProblem(WriteBlocks.stamp(record, i));
      if (problem == null) {
        problem = writeProblem(WriteBlocks.write(record, i));
      }
    }
    if (problem == null && record.getNamespaceId() == 0) {
      problem = "a write without a namespace";
    }
    return problem == null ? new Readable(record) : new Undecodable(problem);
  }

  private static String stampProblem(WriterStamp stamp) {
    long sequence = stamp.getSequence();
    long lowestOpen = stamp.getLowestOpen();
    if (sequence < 1 || lowestOpen < 1 || lowestOpen > sequence) {
      return "an invalid writer stamp, with sequence "
          + sequence
          + " and lowest unacknowledged sequence "
          + lowestOpen;
    }
    if (sequence - lowestOpen >= Limits.WRITER_WINDOW) {
      return "a writer stamp whose sequence is too far ahead of the writer's oldest unacknowledged"
          + " write";
    }
    return null;
  }

  private static String writeProblem(Write write) {
    if (write.getPartitionKey().isEmpty()) {
      return "a write without a partition key";
    }
    List<Operation> operations = write.getOperationsList();
    if (operations.isEmpty()) {
      return "a write without operations";
    }
    Set<ByteString> seen = operations.size() == 1 ? null : new HashSet<>();
    for (Operation operation : operations) {
      if (operation.getActionCase() == Operation.ActionCase.ACTION_NOT_SET) {
        return "an operation without an action";
      }
      if (write.getPartitionKey().size() + operation.getSortKey().size() > Limits.MAX_KEY_BYTES) {
        return "a key longer than " + Limits.MAX_KEY_BYTES + " bytes";
      }
      if (seen != null && !seen.add(operation.getSortKey())) {
        return "a write that names a record twice";
      }
      if (operation.hasCondition()
          && operation.getCondition().getTestCase() == Condition.TestCase.TEST_NOT_SET) {
        return "a condition without a test";
      }
      if (operation.hasLifetime() && !isLifetime(operation)) {
        return "an invalid lifetime";
      }
    }
    return null;
  }

  private static boolean isLifetime(Operation operation) {
    Lifetime lifetime = operation.getLifetime();
    boolean bounded =
        switch (lifetime.getUntilCase()) {
          case TTL_MS -> lifetime.getTtlMs() > 0 && lifetime.getTtlMs() <= Limits.MAX_TTL_MILLIS;
          case EXPIRES_MS -> lifetime.getExpiresMs() > 0;
          case UNENDING -> true;
          case UNTIL_NOT_SET -> false;
        };
    return bounded && !operation.hasDelete();
  }

  private static boolean hasUnknownFields(LogRecord record) {
    if (unknown(record)
        || unknown(record.getStamp())
        || unknown(record.getNamespaceRules())
        || unknown(record.getBlock())
        || unknown(record.getIncarnationStart())
        || unknown(record.getNamespaceConfig())
        || unknown(record.getBarrier())
        || unknown(record.getTick())
        || unknown(record.getLoadFiles())
        || unknown(record.getNamespaceDrop())) {
      return true;
    }
    for (int i = 0; i < WriteBlocks.count(record); i++) {
      if (hasUnknownFields(WriteBlocks.write(record, i))) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasUnknownFields(Write write) {
    if (unknown(write)) {
      return true;
    }
    for (Operation operation : write.getOperationsList()) {
      if (unknown(operation)
          || unknown(operation.getDelete())
          || unknown(operation.getIncrement())
          || operation.hasCondition() && hasUnknownFields(operation.getCondition())
          || operation.hasLifetime() && hasUnknownFields(operation.getLifetime())) {
        return true;
      }
    }
    return false;
  }

  private static boolean hasUnknownFields(Condition condition) {
    return unknown(condition)
        || unknown(condition.getAbsent())
        || unknown(condition.getPresent())
        || condition.hasTagIn() && Formats.unknownField(condition.getTagIn()).isPresent();
  }

  private static boolean hasUnknownFields(Lifetime lifetime) {
    return unknown(lifetime) || unknown(lifetime.getUnending());
  }

  private static boolean unknown(Message message) {
    return !message.getUnknownFields().isEmpty();
  }
}
