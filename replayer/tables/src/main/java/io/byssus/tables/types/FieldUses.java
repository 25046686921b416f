package io.byssus.tables.types;

import static io.byssus.keys.KeyExpression.PARTITION_KEY;
import static io.byssus.keys.KeyExpression.SORT_KEY;

import io.byssus.expressions.FieldPaths;
import io.byssus.expressions.ValueType;
import io.byssus.expressions.ValueType.ListOf;
import io.byssus.expressions.ValueType.Row;
import io.byssus.keys.KeyExpression;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The fields of a table that a reader names, as {@link FieldPaths} has them, and whether it allows
 * for their absence. See decision 0120.
 */
public final class FieldUses {
  /** How a reader names a field. */
  public enum Use {
    READ,
    /** As with {@code has()}. */
    TESTED,
    /** An index may name it. */
    INDEXED
  }

  private final Set<List<String>> named = new HashSet<>();
  private final Set<List<String>> read = new HashSet<>();
  private final Set<List<String>> tested = new HashSet<>();

  /** The uses in some expressions. */
  public static FieldUses of(Collection<FieldPaths> expressions) {
    var uses = new FieldUses();
    expressions.forEach(one -> one.named().forEach(path -> uses.add(path, use(one, path))));
    return uses;
  }

  /** How an expression uses a field that it names. */
  public static Use use(FieldPaths expression, List<String> field) {
    return expression.needed().contains(field) ? Use.READ : Use.TESTED;
  }

  /** Adds a use. The fields of a result's key are no columns. */
  public void add(List<String> field, Use use) {
    if (Set.of(PARTITION_KEY, SORT_KEY).contains(field.get(0))) {
      return;
    }
    named.add(field);
    if (use != Use.INDEXED) {
      (use == Use.READ ? read : tested).add(field);
    }
  }

  Set<List<String>> named() {
    return named;
  }

  /**
   * Whether it is an error if an object of this type lacks a field. A test in any expression
   * excuses an optional field, and a column that the table did not have yet. It does not excuse a
   * column that the table has lost.
   */
  boolean requires(Row type, List<String> field) {
    boolean declared = type.fields().containsKey(field.get(field.size() - 1));
    return (declared && type.ofTable()) || ((declared || type.ofTable()) && isUntested(field));
  }

  private boolean isUntested(List<String> field) {
    return read.contains(field)
        && IntStream.rangeClosed(1, field.size())
            .noneMatch(length -> tested.contains(field.subList(0, length)));
  }

  /**
   * Keeps a new generation from replacing held results with ones that lack a column.
   *
   * @param before the type that the table had when the serving generation was built
   * @throws IllegalStateException if the table has lost a field that the new generation requires
   */
  public void requireFormer(String table, TableType before, TableType now) {
    Set<String> lost = new TreeSet<>();
    named.forEach(path -> findLost(before.row(), now.row(), path, 0, lost));
    if (!lost.isEmpty()) {
      throw new IllegalStateException(
          "%s no longer has the column %s; restore it, or edit the definition"
              .formatted(table, String.join(" or ", lost)));
    }
  }

  private void findLost(
      ValueType before, ValueType now, List<String> path, int depth, Set<String> lost) {
    if (before instanceof ListOf && now instanceof ListOf) {
      findLost(before.item(), now.item(), path, depth, lost);
    } else if (depth < path.size()
        && before instanceof Row old
        && now instanceof Row row
        && !row.fields().isEmpty()
        && old.fields().containsKey(path.get(depth))) {
      String name = path.get(depth);
      List<String> field = path.subList(0, depth + 1);
      if (row.fields().containsKey(name)) {
        findLost(old.field(name), row.field(name), path, depth + 1, lost);
      } else if (row.ofTable() || isUntested(field)) {
        lost.add(String.join(".", field));
      }
    }
  }

  /** The key columns that an expression names. */
  public static Set<String> keyColumns(KeyExpression key) {
    return new FieldPaths(key.syntax(), "key").fields();
  }
}
