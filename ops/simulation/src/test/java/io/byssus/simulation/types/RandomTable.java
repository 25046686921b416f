package io.byssus.simulation.types;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.byssus.expressions.ValueShape.Scalar;
import io.byssus.simulation.types.SqlType.Use;
import io.byssus.tables.mysql.MySqlType;
import io.byssus.tables.postgres.PostgresType;
import java.io.IOException;
import java.io.StringWriter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Creates and changes a table with random types, and captures its rows without Kafka. */
final class RandomTable {
  static final String NAME = "shop.t";
  static final long COMMIT_MS = 1_700_000_000_000L;

  private static final JsonFactory JSON = new JsonFactory();
  private static final int COLUMNS = 6;
  private static final int ROUNDS = 3;

  final List<Change> changes = new ArrayList<>();
  final String ddl;
  private final Database database;
  private final Random random;
  private final Map<String, SqlType> columns = new LinkedHashMap<>();
  private final List<String> key;
  private Map<String, String> rows = Map.of();
  private int serial;

  /** A record of a table's topic; {@code value} is null in a tombstone. */
  @SuppressWarnings("ArrayRecordComponent") // Kafka's own form; it is only passed on.
  record Change(byte[] key, byte[] value, Headers headers) {}

  RandomTable(Database database, Random random) throws SQLException, IOException {
    this.database = database;
    this.random = random;
    List<SqlType> keys =
        database.types().stream().filter(type -> type.allows(Use.PRIMARY_KEY)).toList();
    for (int i = 0; i < COLUMNS; i++) {
      // Repeated types give joins and comparisons their operands.
      List<SqlType> among = i < 2 ? keys : i < 4 ? database.types() : List.copyOf(columns.values());
      columns.put("c" + i, pick(among));
    }
    key = List.of("c0", "c1").subList(0, 1 + random.nextInt(2));
    ddl =
        "CREATE TABLE %s (%s, n int, PRIMARY KEY (%s))"
            .formatted(
                NAME,
                each(name -> name + " " + columns.get(name).declared()),
                String.join(", ", key));
    database.execute("DROP TABLE IF EXISTS " + NAME + "; " + ddl);
    for (int round = 0; round < ROUNDS; round++) {
      database.execute(statements());
      capture();
    }
  }

  private <T> T pick(List<T> among) {
    return among.get(random.nextInt(among.size()));
  }

  private String each(UnaryOperator<String> sql) {
    return columns.keySet().stream().map(sql).collect(Collectors.joining(", "));
  }

  private String literal(String column) {
    return !key.contains(column) && random.nextInt(8) == 0
        ? "NULL"
        : pick(columns.get(column).literals());
  }

  private String statements() {
    var sql = new StringJoiner("; ");
    for (int i = 0; serial > 0 && i < 2; i++) {
      String column = "c" + random.nextInt(key.size(), COLUMNS);
      sql.add(
          "UPDATE %s SET %s = %s WHERE n %% 4 = %d"
              .formatted(NAME, column, literal(column), random.nextInt(4)));
      sql.add("DELETE FROM %s WHERE n = %d".formatted(NAME, 1 + random.nextInt(serial)));
    }
    var inserted = new StringJoiner(", ");
    for (int i = 0; i < 6; i++) {
      inserted.add("(" + each(this::literal) + ", " + ++serial + ")");
    }
    return sql.add(database.insert(NAME, inserted.toString())).toString();
  }

  /** The table as an input of definitions. */
  Relation relation() {
    String sql =
        "SELECT *, c0 AS k1, %s AS k2 FROM (SELECT %s, n FROM %s) operands"
            .formatted(
                key.size() == 2 ? "c1" : "0",
                each(name -> columns.get(name).operand().replace("$", name) + " AS " + name),
                NAME);
    return new Relation("", "captured", "", sql, Field.SERIAL, List.of(), fields(), false);
  }

  private List<Field> fields() {
    return columns.keySet().stream()
        .map(name -> Field.column(name, columns.get(name), false))
        .toList();
  }

  /** The records of a snapshot of the current rows. */
  List<Change> snapshot() {
    return rows.entrySet().stream().map(row -> record("r", row.getKey(), row.getValue())).toList();
  }

  private void capture() throws SQLException, IOException {
    Map<String, String> before = rows;
    rows = read();
    for (String gone : before.keySet()) {
      if (!rows.containsKey(gone)) {
        changes.add(record("d", gone, "null"));
        changes.add(new Change(gone.getBytes(UTF_8), null, new RecordHeaders()));
      }
    }
    rows.forEach(
        (id, row) -> {
          if (!row.equals(before.get(id))) {
            changes.add(record(before.containsKey(id) ? "u" : "c", id, row));
          }
        });
  }

  private static Change record(String op, String key, String row) {
    String value =
        "{\"op\":\"%s\",\"before\":null,\"after\":%s,\"source\":{\"ts_ms\":%d}}"
            .formatted(op, row, COMMIT_MS);
    return new Change(key.getBytes(UTF_8), value.getBytes(UTF_8), new RecordHeaders());
  }

  /** The JSON of all rows by that of their keys. */
  private Map<String, String> read() throws SQLException, IOException {
    List<Field> fields = Stream.concat(fields().stream(), Stream.of(Field.SERIAL)).toList();
    List<List<String>> found =
        database.query(
            database.isPostgres()
                ? "SELECT %s, n, 23 FROM %s ORDER BY n"
                    .formatted(
                        each(
                            "CASE WHEN %1$s IS NOT NULL THEN concat(%1$s) END, pg_typeof(%1$s)::oid"
                                ::formatted),
                        NAME)
                : fields.stream()
                    .map(
                        field ->
                            database.text(field)
                                + ", '"
                                + (field.name().equals("n")
                                    ? "INT"
                                    : field.type().declared().replace("'", ""))
                                + "'")
                    .collect(
                        Collectors.joining(
                            ", ", "SELECT ", " FROM (" + relation().sql() + ") r ORDER BY n")));
    Map<String, String> all = new LinkedHashMap<>();
    for (List<String> row : found) {
      all.put(json(fields.subList(0, key.size()), row, true), json(fields, row, false));
    }
    return all;
  }

  /** The row has the text and the type of each field. */
  private String json(List<Field> fields, List<String> row, boolean isKey) throws IOException {
    var json = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(json)) {
      out.writeStartObject();
      for (int i = 0; i < fields.size(); i++) {
        out.writeFieldName(fields.get(i).name());
        String text = row.get(2 * i);
        if (text == null) {
          out.writeNull();
        } else if (database.isPostgres()) {
          PostgresType type = PostgresType.of(Long.parseLong(row.get(2 * i + 1)));
          type.write(out, isKey ? type.keyText(text) : type.rowText(text));
        } else {
          write(out, MySqlType.named(row.get(2 * i + 1)).orElseThrow(), text, isKey);
        }
      }
      out.writeEndObject();
    }
    return json.toString();
  }

  /** Writes the manual's form, which {@code CaptureDifferentialTest} compares with capture. */
  private static void write(JsonGenerator out, MySqlType type, String text, boolean isKey)
      throws IOException {
    if (type.shape() == Scalar.INT) {
      out.writeNumber(Long.parseLong(text));
    } else if (type.shape() == Scalar.DOUBLE) {
      out.writeNumber(Double.parseDouble(text));
    } else {
      out.writeString(
          isKey && type.isBytes()
              ? HexFormat.of().formatHex(Base64.getDecoder().decode(text))
              : text);
    }
  }

  @Override
  public String toString() {
    return ddl + "\n" + String.join("\n", rows.values());
  }
}
