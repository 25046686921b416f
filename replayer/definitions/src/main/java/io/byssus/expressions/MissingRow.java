package io.byssus.expressions;

import com.google.protobuf.NullValue;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;

/**
 * A row that is not there, as an outer join has it: every column is null. In JSON it is null
 * itself, and {@code size(row.language) == 0} finds it in CEL.
 */
public final class MissingRow extends AbstractMap<String, Object> {
  private final Map<String, Object> joined;

  /**
   * A missing row.
   *
   * @param joined what is joined to it, by name: missing rows and empty lists
   */
  public MissingRow(Map<String, Object> joined) {
    this.joined = Map.copyOf(joined);
  }

  @Override
  public boolean containsKey(Object column) {
    return true;
  }

  @Override
  public Object get(Object column) {
    return joined.getOrDefault(column, NullValue.NULL_VALUE);
  }

  @Override
  public Set<Map.Entry<String, Object>> entrySet() {
    return Set.of();
  }
}
