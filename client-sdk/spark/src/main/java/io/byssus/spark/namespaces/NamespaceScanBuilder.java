package io.byssus.spark.namespaces;

import io.byssus.model.Limits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Literal;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.filter.And;
import org.apache.spark.sql.connector.expressions.filter.Or;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.SupportsPushDownV2Filters;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Narrows a scan to the partition keys that a query's filter allows. Keys are hashed to shards, so
 * only equality helps. V2 predicates keep the bytes of keys that are not UTF-8.
 */
final class NamespaceScanBuilder implements SupportsPushDownV2Filters {
  private final NamespaceOptions where;
  private final List<Predicate> pushed = new ArrayList<>();

  /** Empty if any key can match. */
  private Optional<Set<UTF8String>> keys = Optional.empty();

  NamespaceScanBuilder(NamespaceOptions where) {
    this.where = where;
  }

  /** Returns all predicates, so that Spark applies them to the rows that are read. */
  @Override
  public Predicate[] pushPredicates(Predicate[] predicates) {
    for (Predicate predicate : predicates) {
      Optional<Set<UTF8String>> allowed = allowed(predicate);
      if (allowed.isPresent()) {
        pushed.add(predicate);
        keys = intersection(keys, allowed);
      }
    }
    return predicates;
  }

  @Override
  public Predicate[] pushedPredicates() {
    return pushed.toArray(Predicate[]::new);
  }

  @Override
  public Scan build() {
    // No record has a key outside the limits, and a scan of one would be rejected.
    return new NamespaceScan(
        where,
        keys.map(
            all ->
                all.stream()
                    .filter(key -> key.numBytes() > 0 && key.numBytes() <= Limits.MAX_KEY_BYTES)
                    .toList()));
  }

  private static Optional<Set<UTF8String>> allowed(Predicate predicate) {
    if (predicate instanceof And and) {
      return intersection(allowed(and.left()), allowed(and.right()));
    }
    if (predicate instanceof Or or) {
      Optional<Set<UTF8String>> left = allowed(or.left());
      Optional<Set<UTF8String>> right = allowed(or.right());
      if (left.isEmpty() || right.isEmpty()) {
        return Optional.empty();
      }
      left.get().addAll(right.get());
      return left;
    }
    List<Expression> operands = List.of(predicate.children());
    return switch (predicate.name()) {
      case "=", "<=>" ->
          compared(operands.get(0), operands.subList(1, 2))
              .or(() -> compared(operands.get(1), operands.subList(0, 1)));
      case "IN" -> compared(operands.get(0), operands.subList(1, operands.size()));
      default -> Optional.empty();
    };
  }

  /** The values, if the column is the partition key and all are literals that compare bytewise. */
  private static Optional<Set<UTF8String>> compared(Expression column, List<Expression> values) {
    if (!(column instanceof NamedReference name)
        || !List.of(name.fieldNames()).equals(List.of(NamespaceSource.PARTITION_KEY))) {
      return Optional.empty();
    }
    Set<UTF8String> keys = new HashSet<>();
    for (Expression value : values) {
      if (!(value instanceof Literal<?> literal)
          || !DataTypes.StringType.equals(literal.dataType())) {
        return Optional.empty();
      }
      if (literal.value() instanceof UTF8String key) {
        keys.add(key);
      } else if (literal.value() != null) {
        return Optional.empty();
      }
    }
    return Optional.of(keys);
  }

  private static Optional<Set<UTF8String>> intersection(
      Optional<Set<UTF8String>> left, Optional<Set<UTF8String>> right) {
    if (left.isEmpty()) {
      return right;
    }
    right.ifPresent(left.get()::retainAll);
    return left;
  }
}
