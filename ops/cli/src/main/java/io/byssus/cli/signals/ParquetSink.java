package io.byssus.cli.signals;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.byssus.cli.imports.ImportFormat;
import io.byssus.cli.imports.WholeRow;
import io.byssus.expressions.ValueType;
import io.byssus.parquet.ParquetOutput;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes a training set as Parquet. The rows pass through a temporary file, because the columns and
 * their types are known only after the last row.
 */
final class ParquetSink implements TrainingSet.Sink, Closeable {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();
  private static final String BASE64 = "_base64";

  private final List<AggregateLookup> aggregates;
  private final String timeColumn;
  private final Map<String, ValueType> appended;
  private final Map<String, OutputColumn> labelColumns = new LinkedHashMap<>();
  private final Map<String, OutputColumn> valueColumns = new LinkedHashMap<>();
  private final Path spool;

  ParquetSink(List<AggregateLookup> aggregates, String timeColumn) throws IOException {
    this.aggregates = aggregates;
    this.timeColumn = timeColumn;
    this.appended = TrainingSet.appended(aggregates);
    appended.forEach(
        (name, type) ->
            valueColumns.computeIfAbsent(name, any -> new OutputColumn(false)).declare(type));
    this.spool = Files.createTempFile("byssus-", ".jsonl");
    spool.toFile().deleteOnExit();
  }

  @Override
  public void write(List<TrainingSet.Label> labels) throws IOException {
    try (Writer out = Files.newBufferedWriter(spool, StandardOpenOption.APPEND)) {
      for (TrainingSet.Label label : labels) {
        out.append(add(label).toString()).append('\n');
      }
    }
  }

  /** Passes a label's values to their columns, and returns them. */
  private ObjectNode add(TrainingSet.Label label) throws IOException {
    WholeRow row = label.row();
    ObjectNode values = JSON.createObjectNode();
    String time = row.cell(timeColumn).column();
    for (Map.Entry<String, JsonNode> field : JSON.readTree(label.json()).properties()) {
      String name = field.getKey();
      JsonNode value = field.getValue();
      if (appended.containsKey(name)) {
        valueColumns.get(name).add(value, appended.get(name));
      } else {
        if (row.format() == ImportFormat.PARQUET && !row.stored().containsKey(name)) {
          name = name.substring(0, name.length() - BASE64.length());
        }
        if (name.equals(time)) {
          value = values.textNode(label.time().toString());
        } else if (row.format() == ImportFormat.CSV && value.asText().isEmpty()) {
          value = values.nullNode();
        }
        labelColumns
            .computeIfAbsent(name, any -> new OutputColumn(row.format() != ImportFormat.PARQUET))
            .add(value, name.equals(time) ? ValueType.TIMESTAMP : type(row, name, value));
      }
      values.set(name, value);
    }
    return values;
  }

  private ValueType type(WholeRow row, String column, JsonNode value) {
    if (row.format() == ImportFormat.PARQUET) {
      return LabelTypes.ofParquet(row.stored().get(column));
    } else if (row.format() == ImportFormat.JSONL) {
      return ValueType.UNKNOWN;
    }
    ValueType guessed = LabelTypes.ofCsv(value.asText());
    for (AggregateLookup aggregate : aggregates) {
      ValueType key = aggregate.spec().key();
      if (row.cell(aggregate.keyColumn()).column().equals(column)) {
        if (key.kind().isString() && !key.kind().isTime()) {
          return ValueType.TEXT;
        } else if (key.equals(ValueType.INTEGER) && guessed.kind().isNumber()) {
          return key;
        }
      }
    }
    return guessed;
  }

  /** Writes the file; returns the warnings. */
  List<String> finish(OutputStream out) throws IOException {
    Map<String, OutputColumn.Encoding> encodings = OutputColumn.encodings(labelColumns);
    encodings.putAll(OutputColumn.encodings(valueColumns));
    var file = new ParquetOutput(out, OutputColumn.types(encodings));
    try (BufferedReader lines = Files.newBufferedReader(spool)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        file.write(OutputColumn.convert(JSON.readTree(line), encodings));
      }
    }
    file.finish();
    return valueColumns.entrySet().stream()
        .flatMap(column -> column.getValue().demoted(column.getKey()).stream())
        .map(
            path ->
                "warning: the column "
                    + path
                    + " is text, because no other Parquet type holds all its values exactly")
        .toList();
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(spool);
  }
}
