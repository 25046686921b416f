package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.views.pipeline.RowIndexer.Changes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Adds the weights of joined text columns to changed rows. The weights are mirrored with the row,
 * so only the indexer needs the database, and only for the rows that change.
 */
public final class RowWeigher {
  private final ViewPlan plan;
  private final Weights weights;

  /** A column whose texts are compared by their weights. */
  record Column(String name, Comparison comparison) {}

  /** The source of collation weights. */
  public interface Weights {
    /** Returns the weights of each text, which are equal for equal texts. May block. */
    Map<String, List<String>> of(String source, String collation, Set<String> texts);
  }

  public RowWeigher(ViewPlan plan, Weights weights) {
    this.plan = plan;
    this.weights = weights;
  }

  /** Whether the rows of a table need {@link #weigh}. */
  public boolean weighs(int table) {
    return !plan.weighted(table).isEmpty();
  }

  /** Returns the changes of a table with their weights. */
  public Changes weigh(int table, Changes changes) {
    List<RowState> states =
        Stream.concat(changes.latest().stream(), changes.earlier().stream()).toList();
    List<Map<String, Object>> rows =
        states.stream()
            .map(state -> state.json().map(json -> JsonValues.readObject(json.toByteArray())))
            .map(row -> row.orElse(Map.of()))
            .toList();
    Map<Column, Map<String, List<String>>> found = new LinkedHashMap<>();
    for (Column column : plan.weighted(table)) {
      Set<String> texts =
          rows.stream().flatMap(row -> text(row, column).stream()).collect(Collectors.toSet());
      Comparison by = column.comparison;
      found.put(
          column, texts.isEmpty() ? Map.of() : weights.of(by.source(), by.collation(), texts));
    }
    List<RowState> weighted =
        IntStream.range(0, states.size())
            .mapToObj(i -> weighted(states.get(i), rows.get(i), found))
            .toList();
    int latest = changes.latest().size();
    return new Changes(
        weighted.subList(0, latest), weighted.subList(latest, states.size()), changes.quiet());
  }

  private static Optional<String> text(Map<String, Object> row, Column column) {
    return row.get(column.name) instanceof String text ? Optional.of(text) : Optional.empty();
  }

  private static RowState weighted(
      RowState state, Map<String, Object> row, Map<Column, Map<String, List<String>>> found) {
    Map<String, Object> fields = new LinkedHashMap<>();
    found.forEach(
        (column, byText) ->
            text(row, column)
                .ifPresent(
                    text ->
                        fields.put(
                            column.comparison.weightField(column.name),
                            Digests.of(byText.get(text)))));
    if (fields.isEmpty()) {
      return state;
    }
    // The row's own bytes are kept, so that no number loses a digit.
    ByteString json = state.json().orElseThrow();
    byte[] added = JsonValues.write(fields);
    added[0] = ',';
    return new RowState(
        state.row(),
        state.version(),
        Optional.of(json.substring(0, json.size() - 1).concat(ByteString.copyFrom(added))));
  }
}
