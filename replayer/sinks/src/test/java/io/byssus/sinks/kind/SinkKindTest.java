package io.byssus.sinks.kind;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.sinks.SinkSpec;
import io.byssus.sinks.opensearch.OpenSearchSpec;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SinkKindTest {
  private static final String REDIS = ", redis: {address: 'r:1', key: key._partition_key}";

  @Test
  void viewEqualsFrom() {
    SinkSpec view = read("view: films" + REDIS);
    SinkSpec from = read("from: View/films" + REDIS);
    assertEquals(view, from);
  }

  @Test
  void resultsAreOneTableUnderTheSinksName() {
    SinkSpec spec = read("from: Segment/planners, openSearch: {url: 'http://s:1'}");
    assertEquals(
        "copy",
        ((OpenSearchSpec) spec.target())
            .index()
            .served("copy", spec, spec.derived().orElseThrow().table()));
    assertEquals(List.of(), SinkKind.KIND.reads(spec));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "from: Segment/a | Segment/a is already readable as a namespace",
        "from: Signal/a, tables: [a.b]" + REDIS + " | Signal/a is one table",
        "from: Segmnt/a" + REDIS + " | did you mean Segment/a?"
      })
  void aMistakeIsNamed(String spec, String expected) {
    String message = assertThrows(ConfigException.class, () -> read(spec)).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @Test
  void theTwoModesOfRedisCannotShareKeys() {
    SinkSpec writes = read("from: shop" + REDIS);
    String other = "from: shop" + REDIS.replace("}", ", mode: invalidate}");
    assertEquals(1, SinkKind.KIND.conflicts(writes, read(other)).size());
    assertEquals(1, SinkKind.KIND.conflicts(read(other), writes).size());
    assertEquals(List.of(), SinkKind.KIND.conflicts(writes, read("from: crm" + REDIS)));
    assertEquals(List.of(), SinkKind.KIND.conflicts(writes, read(other.replace("r:1", "q:1"))));
    assertEquals(
        List.of(), SinkKind.KIND.conflicts(writes, read(other.replace("_partition", "_sort"))));
  }

  private static SinkSpec read(String spec) {
    return Definitions.readStored(yaml(spec), SinkKind.KIND);
  }

  private static String yaml(String spec) {
    return "apiVersion: byssus/v1\nkind: Sink\nmetadata: {name: copy}\nspec: {" + spec + "}\n";
  }
}
