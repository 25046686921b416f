package io.byssus.changes.postgres;

import com.fasterxml.jackson.core.io.SerializedString;
import io.byssus.changes.database.Row;
import io.byssus.changes.database.RowJson;
import io.byssus.changes.postgres.TableDefinition.Column;
import io.byssus.keys.RowKey;
import io.byssus.tables.postgres.PostgresType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes rows as JSON, given the output texts of a list of columns. */
final class RowLayout {
  /** Stands for a TOASTed value that an update did not change. No text can contain NUL. */
  static final String UNCHANGED = "\0";

  private record Field(int index, SerializedString name, PostgresType type, boolean masked) {
    boolean isOmitted(String[] values) {
      return !masked && UNCHANGED.equals(values[index]);
    }
  }

  private final List<Field> key = new ArrayList<>();
  private final List<Field> row = new ArrayList<>();

  /** The captured generated columns whose texts are not supplied. */
  private final List<String> absent;

  private final Set<String> lacking;

  /**
   * Creates a layout.
   *
   * @param columns the columns whose texts are supplied; they include the table's key
   */
  RowLayout(TableDefinition table, List<Column> columns, Selection selection) {
    List<String> names = columns.stream().map(Column::name).toList();
    for (int i = 0; i < columns.size(); i++) {
      String name = names.get(i);
      if (!selection.leavesOut(table.name(), name)) {
        boolean masked = selection.masks(table.name(), name);
        row.add(new Field(i, new SerializedString(name), columns.get(i).type(), masked));
      }
    }
    absent =
        table.columns().stream()
            .filter(Column::generated)
            .map(Column::name)
            .filter(name -> !names.contains(name) && !selection.leavesOut(table.name(), name))
            .toList();
    lacking =
        table.columns().stream()
            .filter(column -> !column.generated() && !names.contains(column.name()))
            .map(Column::name)
            .filter(name -> !selection.leavesOut(table.name(), name))
            .collect(Collectors.toUnmodifiableSet());
    for (String name : table.keyNames()) {
      int i = names.indexOf(name);
      key.add(new Field(i, new SerializedString(name), columns.get(i).type(), false));
    }
  }

  /** The columns of the table's definition that its rows did not have under this layout. */
  Set<String> lacking() {
    return lacking;
  }

  /** The texts of the key; null if one is missing. */
  List<String> key(String[] values) {
    List<String> texts = new ArrayList<>(key.size());
    for (Field field : key) {
      String value = values[field.index];
      if (value == null || value.equals(UNCHANGED)) {
        return null;
      }
      texts.add(field.type.keyText(value));
    }
    return texts;
  }

  /** Whether no value is missing that the row's JSON needs. */
  boolean isComplete(String[] values) {
    for (Field field : row) {
      if (field.isOmitted(values)) {
        return false;
      }
    }
    return absent.isEmpty();
  }

  /** The names of the missing values. */
  Set<String> omitted(String[] values) {
    Set<String> names = new HashSet<>(absent);
    row.stream().filter(f -> f.isOmitted(values)).forEach(f -> names.add(f.name.getValue()));
    return names;
  }

  /**
   * Creates a row.
   *
   * @param values null if the row was deleted
   */
  Row row(List<String> keyTexts, String[] values) {
    byte[] keyJson =
        RowJson.object(
            json -> {
              for (int i = 0; i < key.size(); i++) {
                json.writeFieldName(key.get(i).name);
                key.get(i).type.write(json, keyTexts.get(i));
              }
            });
    return new Row(RowKey.of(keyTexts), keyJson, values == null ? null : columns(values));
  }

  Row row(String[] values) {
    return row(key(values), values);
  }

  /** The JSON of the values that are not {@link #omitted}. */
  byte[] columns(String[] values) {
    return RowJson.object(
        json -> {
          for (Field field : row) {
            if (field.isOmitted(values)) {
              continue;
            }
            json.writeFieldName(field.name);
            String value = values[field.index];
            if (value == null) {
              json.writeNull();
            } else if (field.masked) {
              json.writeString(RowJson.MASK);
            } else {
              field.type.write(json, field.type.rowText(value));
            }
          }
        });
  }
}
