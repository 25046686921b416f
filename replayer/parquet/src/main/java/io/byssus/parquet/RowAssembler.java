package io.byssus.parquet;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.parquet.io.api.Converter;
import org.apache.parquet.io.api.GroupConverter;
import org.apache.parquet.io.api.RecordMaterializer;
import org.apache.parquet.schema.GroupType;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.ListLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.MapKeyValueTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.MapLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.VariantLogicalTypeAnnotation;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.Type;

/**
 * Builds the structs, lists and maps of a row, including the older layouts that the format's
 * backward-compatibility rules allow.
 */
final class RowAssembler extends RecordMaterializer<Map<String, Object>> {
  private final MessageType schema;
  private final Node root;

  RowAssembler(MessageType schema) {
    this.schema = schema;
    this.root = new Node(schema, Shape.FIELDS, fields -> {});
  }

  @Override
  public Map<String, Object> getCurrentRecord() {
    return struct(schema, root.fields);
  }

  @Override
  public GroupConverter getRootConverter() {
    return root;
  }

  /** The meaning of a group. */
  private enum Shape {
    STRUCT,
    LIST,
    /** The repeated group that wraps each element of a list. */
    ELEMENT,
    MAP,
    /** A map entry or the row, whose fields the parent interprets. */
    FIELDS,
    VARIANT;

    static Shape of(GroupType group, GroupType parent, Shape parentShape) {
      if (parentShape == MAP) {
        return FIELDS;
      }
      if (parentShape == LIST && wrapsElement(group, parent)) {
        return ELEMENT;
      }
      LogicalTypeAnnotation type = group.getLogicalTypeAnnotation();
      boolean collection = group.getFieldCount() == 1 && isRepeated(group.getType(0));
      if (collection && type instanceof ListLogicalTypeAnnotation) {
        return LIST;
      }
      if (collection
          && (type instanceof MapLogicalTypeAnnotation || type instanceof MapKeyValueTypeAnnotation)
          && group.getType(0) instanceof GroupType entry
          && entry.getFieldCount() <= 2) {
        return MAP;
      }
      return type instanceof VariantLogicalTypeAnnotation ? VARIANT : STRUCT;
    }

    /** In the two-level layouts of Avro and Thrift, the repeated group is itself the element. */
    private static boolean wrapsElement(GroupType repeated, GroupType list) {
      return repeated.getFieldCount() == 1
          && !isRepeated(repeated.getType(0))
          && !repeated.getName().equals("array")
          && !repeated.getName().equals(list.getName() + "_tuple");
    }
  }

  private static boolean isRepeated(Type type) {
    return type.isRepetition(Type.Repetition.REPEATED);
  }

  private static Map<String, Object> struct(GroupType type, Object[] fields) {
    Map<String, Object> struct = new LinkedHashMap<>();
    for (int i = 0; i < fields.length; i++) {
      struct.put(type.getFieldName(i), fields[i]);
    }
    return struct;
  }

  private static ParquetValue map(List<?> entries) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (Object entry : entries) {
      Object[] fields = (Object[]) entry;
      map.put(fields[0], fields.length > 1 ? fields[1] : null);
    }
    return new ParquetValue.Entries(map);
  }

  /** Collects the fields of a group, and passes the group's value to its parent. */
  private static final class Node extends GroupConverter {
    private final GroupType type;
    private final Shape shape;
    private final Consumer<Object> parent;
    private final Converter[] children;

    /** For each repeated field, the values so far; null for the other fields. */
    private final List<List<Object>> repeated = new ArrayList<>();

    private Object[] fields;

    Node(GroupType type, Shape shape, Consumer<Object> parent) {
      this.type = type;
      this.shape = shape;
      this.parent = parent;
      this.children = new Converter[type.getFieldCount()];
      for (int i = 0; i < children.length; i++) {
        int index = i;
        Type field = type.getType(i);
        List<Object> values = isRepeated(field) ? new ArrayList<>() : null;
        repeated.add(values);
        Consumer<Object> sink = values == null ? value -> fields[index] = value : values::add;
        children[i] =
            field instanceof GroupType group
                ? new Node(group, Shape.of(group, type, shape), sink)
                : new ScalarConverter(field.asPrimitiveType(), sink);
      }
    }

    @Override
    public Converter getConverter(int field) {
      return children[field];
    }

    @Override
    public void start() {
      fields = new Object[children.length];
    }

    @Override
    public void end() {
      for (int i = 0; i < fields.length; i++) {
        List<Object> values = repeated.get(i);
        if (values != null) {
          fields[i] = new ArrayList<>(values);
          values.clear();
        }
      }
      parent.accept(
          switch (shape) {
            case STRUCT -> struct(type, fields);
            case LIST, ELEMENT -> fields[0];
            case MAP -> map((List<?>) fields[0]);
            case FIELDS -> fields;
            case VARIANT ->
                new ParquetValue.Undecoded(
                    "has the unsupported type VARIANT", struct(type, fields));
          });
    }
  }
}
