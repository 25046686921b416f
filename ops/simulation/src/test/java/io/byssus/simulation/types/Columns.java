package io.byssus.simulation.types;

import io.byssus.simulation.types.Relation.Output;
import io.byssus.simulation.types.Relation.Shape;
import java.util.ArrayList;
import java.util.List;

/** Collects the outputs of a definition, with their columns in SQL. */
final class Columns {
  final List<Output> outputs = new ArrayList<>();
  final List<Field> fields = new ArrayList<>();
  private final StringBuilder sql = new StringBuilder();

  /** Adds an output, and returns its name. */
  String add(String use, Field value, Shape shape) {
    return add("v" + outputs.size(), use, value, shape);
  }

  String add(String name, String use, Field value, Shape shape) {
    outputs.add(new Output(use, value.as(name), shape));
    sql.append(", ").append(value.sql()).append(" AS ").append(name);
    if (shape == Shape.VALUE) {
      fields.add(value.as(name));
    }
    return name;
  }

  /** Makes the key of the results readable. It is a string, so a boolean is left out. */
  void addKey(Field key) {
    sql.append(", ").append(key.sql()).append(" AS ").append(Field.KEY);
    if (key.family() != Family.BOOLEAN) {
      fields.add(key.as(Field.KEY));
    }
  }

  /** The columns of a SELECT, each after a comma. */
  String sql() {
    return sql.toString();
  }
}
