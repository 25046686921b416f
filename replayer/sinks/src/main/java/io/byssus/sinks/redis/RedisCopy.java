package io.byssus.sinks.redis;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.byssus.engine.feed.TablePartition;
import io.byssus.engine.verify.TargetCopy;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.keys.TableName;
import io.byssus.sinks.TopicKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A table's rows in Redis. A Redis key does not identify its row, so the rows are listed from the
 * topic.
 */
record RedisCopy(
    RedisWriter writer,
    int generation,
    TableName table,
    Supplier<List<String>> keyNames,
    TopicKeys topic)
    implements TargetCopy {
  /** Redis does nothing else during a script. */
  private static final int ROWS_PER_CALL = 32;

  /**
   * Returns the field ARGV[1] of each key that has a row, unless it has another owner than ARGV[i +
   * 1].
   */
  private static final String READ =
      """
      local values = {}
      for i = 1, #KEYS do
        local found = redis.pcall('HMGET', KEYS[i], 'row', 'owner', ARGV[1])
        if found.err and not string.find(found.err, 'WRONGTYPE') then return found end
        local own = (found[2] or '') == '' or found[2] == ARGV[i + 1]
        values[i] = found[1] and own and (found[3] or '') or false
      end
      return values
      """;

  @Override
  public Optional<ByteString> expected(RowKey key, ByteString json) {
    return Optional.of(TargetCopy.delivered(json));
  }

  @Override
  public void read(Collection<RowKey> keys, boolean exact, BiConsumer<RowKey, ByteString> rows) {
    fields("row", keys, (key, row) -> rows.accept(key, ByteString.copyFromUtf8(row)));
  }

  private void fields(String field, Collection<RowKey> keys, BiConsumer<RowKey, String> values) {
    for (List<RowKey> some : Iterables.partition(keys, ROWS_PER_CALL)) {
      List<String> arguments = new ArrayList<>(List.of(field));
      some.forEach(key -> arguments.add(RedisWriter.owner(table, key)));
      List<String> names = some.stream().map(this::name).toList();
      List<?> found = writer.redis().call(open -> (List<?>) open.eval(READ, names, arguments));
      for (int i = 0; i < some.size(); i++) {
        if (found.get(i) instanceof String value) {
          values.accept(some.get(i), value);
        }
      }
    }
    token();
  }

  /** The token of the term. Throws while rows are expected to differ. */
  private String token() {
    Optional<RedisTerms.Term> term = writer.terms().read();
    if (term.filter(now -> now.generation() != generation || !now.complete()).isPresent()) {
      throw new IllegalStateException(
          "the sink is rewriting its rows in Redis; verify it again when 'byssus describe' no"
              + " longer shows the part 'rewrite'");
    }
    return term.map(RedisTerms.Term::token).orElse("");
  }

  private String name(RowKey key) {
    List<String> names = keyNames.get();
    List<String> values = key.columns(names.size());
    Map<String, String> columns = new LinkedHashMap<>();
    for (int i = 0; i < Math.min(names.size(), values.size()); i++) {
      columns.put(names.get(i), values.get(i));
    }
    return writer.name().name(table, ByteString.copyFrom(JsonValues.write(columns)));
  }

  @Override
  public List<RowKey> nextKeys() {
    List<RowKey> present = new ArrayList<>();
    Set<RowKey> keys;
    do {
      keys = topic.next();
      fields("version", keys, (key, version) -> present.add(key));
    } while (present.isEmpty() && !keys.isEmpty());
    return present;
  }

  @Override
  public Consumer<Set<RowKey>> remover(Collection<RowKey> keys) {
    RedisWriter current = writer.inTerm(token());
    Map<RowKey, String> versions = new HashMap<>();
    fields("version", keys, versions::put);
    int partitions = topic.partitions();
    return rows ->
        rows.stream()
            .filter(versions::containsKey)
            .forEach(
                key ->
                    current.delete(
                        new TablePartition(
                            table, key.partition(partitions), partitions, true, true),
                        key,
                        name(key),
                        versions.get(key)));
  }

  @Override
  public void close() {
    topic.close();
    writer.redis().close();
  }
}
