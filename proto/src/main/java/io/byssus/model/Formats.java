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
 * line to the table in {@code ops/docs/operations/upgrade.md}. Decision 0022 says how {@link
 * #OLDEST_RUNNING} moves.
 */
public final class Formats {
  /** The format of the first release. */
  public static final int FIRST = 1;

  /**
   * The lowest format in which a cluster runs: that of the previous release. The control plane
   * raises a lower one before anything else starts. Only readers of stored data know lower formats.
   */
  public static final int OLDEST_RUNNING = 5;

  /** The first format in which the control plane stores the plans of generations. */
  public static final int PLANS = 6;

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
