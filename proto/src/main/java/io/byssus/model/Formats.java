package io.byssus.model;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.byssus.proto.format.v1.FormatProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The cluster format: one number for all that outlives a process, which is the log's records and
 * the control plane's commands and snapshots.
 *
 * <p>Each of them carries the lowest format whose readers know everything in it, and a reader halts
 * on a number above {@link #HIGHEST}. A cluster keeps the format that it had under its old release
 * until the upgrade is finished, and only what that format has is written until then: so a process
 * of the old release can read everything, and there is a way back.
 *
 * <p>To add a field to a stored message, mark it with {@code since_format}, and a value to an enum
 * in one with {@code value_since_format}; raise {@link #HIGHEST} once for each release, and add a
 * line to the table in {@code ops/docs/operations/upgrade.md}.
 */
public final class Formats {
  /** The format of the first release. */
  public static final int FIRST = 1;

  /** The first format with snapshots, a trimmed log and backups. */
  public static final int SNAPSHOTS = 3;

  /** The first format that records authors, principals and the former names of namespaces. */
  public static final int ACCESS_CONTROL = 3;

  /** The first format with pools of servers and the comparison of replicas. */
  public static final int POOLS = 3;

  /** The first format that records the members of the control plane. */
  public static final int MEMBERS = 3;

  /** The first format in which a cluster claims its folder in the store, and has a lineage. */
  public static final int CLAIMS = 4;

  /** The first format in which every dispatcher supports session and idempotency headers. */
  public static final int CLIENT_HEADERS = 4;

  /** The first format with conditions on the tag of a record. */
  public static final int TAG_CONDITIONS = 5;

  /** The first format in which a generation's connection settings change without a rebuild. */
  public static final int RECONNECTIONS = 5;

  /** The first format in which new generations compute with the types of their inputs. */
  public static final int TYPES = 5;

  /** The first format in which every dispatcher keeps the default partitions of a definition. */
  public static final int DEFAULT_PARTITIONS = 5;

  /** The first format that stores the properties of its kind with a definition. */
  public static final int KIND_PROPERTIES = 5;

  /** The first format in which definitions are placed on some replayers, and sleep. */
  public static final int PLACEMENT = 5;

  /**
   * The first format whose readers of cuts apply the logged values of a row that was read again.
   */
  public static final int LOGGED_ROWS = 5;

  /** The first format whose replayers read history from S3. */
  public static final int S3_HISTORY = 5;

  /** The first format in which aggregates and segments can show only whole commits. */
  public static final int GATES = 5;

  /** The first format in which every kind with results can have the limit {@code maxStaleness}. */
  public static final int STALENESS_LIMITS = 5;

  /** Namespaces can be purged, and a halted replica discards them before their drop. */
  public static final int PURGES = 5;

  /** The format from which damaged replicas are rebuilt automatically. */
  public static final int REPAIRS = 5;

  /** The setting {@code publish} of sessions and aggregates. */
  public static final int LATEST_RESULTS = 5;

  /** The first format in which a log record can hold several writes. */
  public static final int WRITE_BLOCKS = 5;

  /** The first format in which definitions read the topics of other Kafka clusters. */
  public static final int KAFKA_SOURCES = 5;

  /** Views have {@code having}, and indexes have several fields, directions and {@code each}. */
  public static final int COMPOSITE_INDEXES = 5;

  /** The first format in which a result's quota passes to the next generation that serves it. */
  public static final int SERVED_QUOTAS = 5;

  /** The first format in which capture replaces only the large columns of an oversized row. */
  public static final int LARGE_VALUES = 6;

  /** The first format in which change sources have {@code optionalColumns}. */
  public static final int OPTIONAL_COLUMNS = 6;

  /** The first format whose replayers take the default id of an event from its header. */
  public static final int KEYED_EVENTS = 6;

  /** The first format whose log marks the start of a load, and the loss of a namespace's name. */
  public static final int NAME_MARKS = 6;

  /** The first format in which the map records the results that may contain hidden values. */
  public static final int HIDDEN_RESULTS = 6;

  /** The first format in which totals and memberships record the rows that cannot be evaluated. */
  public static final int FAILED_ROWS = 6;

  /** The highest format that this release reads, and writes once the cluster has reached it. */
  public static final int HIGHEST = 6;

  private Formats() {}

  /** The format that a process reports; one of the first release reports none. */
  public static int reported(int format) {
    return Math.max(FIRST, format);
  }

  /** The lowest format whose readers know every field and value that is set in a message. */
  public static int neededBy(Message message) {
    int needed = FIRST;
    for (Map.Entry<FieldDescriptor, Object> set : message.getAllFields().entrySet()) {
      needed = Math.max(needed, Math.max(since(set.getKey()), valueSince(set.getValue())));
      for (Message part : parts(set.getKey(), set.getValue())) {
        needed = Math.max(needed, neededBy(part));
      }
    }
    return needed;
  }

  /**
   * A message as readers of a format take it: without what came later. The first release ignored
   * fields that it did not know, and stored what newer callers had set in them; every later one has
   * to ignore the same.
   */
  @SuppressWarnings("unchecked")
  public static <M extends Message> M asOf(int format, M message) {
    Message.Builder builder = message.toBuilder();
    builder.setUnknownFields(UnknownFieldSet.getDefaultInstance());
    for (Map.Entry<FieldDescriptor, Object> set : message.getAllFields().entrySet()) {
      FieldDescriptor field = set.getKey();
      if (since(field) > format || valueSince(set.getValue()) > format) {
        builder.clearField(field);
      } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
        if (field.isRepeated()) {
          List<Message> parts = new ArrayList<>();
          parts(field, set.getValue()).forEach(part -> parts.add(asOf(format, part)));
          builder.setField(field, parts);
        } else {
          builder.setField(field, asOf(format, (Message) set.getValue()));
        }
      }
    }
    return (M) builder.build();
  }

  /** Names a field of a message that this release does not know; empty where it knows all. */
  public static Optional<String> unknownField(Message message) {
    if (!message.getUnknownFields().asMap().isEmpty()) {
      int number = message.getUnknownFields().asMap().keySet().iterator().next();
      return Optional.of(message.getDescriptorForType().getName() + " field " + number);
    }
    return message.getAllFields().entrySet().stream()
        .flatMap(set -> parts(set.getKey(), set.getValue()).stream())
        .flatMap(part -> unknownField(part).stream())
        .findFirst();
  }

  private static int since(FieldDescriptor field) {
    return reported(field.getOptions().getExtension(FormatProto.sinceFormat));
  }

  /** Of an enum's value: what a field that holds it needs. No stored field has a list of enums. */
  private static int valueSince(Object value) {
    return value instanceof EnumValueDescriptor known
        ? reported(known.getOptions().getExtension(FormatProto.valueSinceFormat))
        : FIRST;
  }

  @SuppressWarnings("unchecked")
  private static List<Message> parts(FieldDescriptor field, Object value) {
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      return List.of();
    }
    return field.isRepeated() ? (List<Message>) value : List.of((Message) value);
  }
}
