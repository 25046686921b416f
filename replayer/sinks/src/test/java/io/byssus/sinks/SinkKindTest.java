package io.byssus.sinks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.runtime.config.ConfigException;
import io.byssus.tables.TableInput;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SinkKindTest {
  private static final String REDIS = ", redis: {address: 'r:1', key: key._partition_key}";

  @Test
  void viewEqualsFromButOnlyFromNeedsTheNewFormat() {
    SinkSpec view = read("view: films" + REDIS);
    SinkSpec from = read("from: View/films" + REDIS);
    assertEquals(view, from);
    assertEquals(Map.of(), SinkSpec.KIND.settingFormats(view));
    assertEquals(Map.of(), SinkSpec.KIND.settingFormats(read("from: shop" + REDIS)));
    assertEquals(Map.of("from", TableInput.FORMAT), SinkSpec.KIND.settingFormats(from));
  }

  @Test
  void resultsAreOneTableUnderTheSinksName() {
    SinkSpec spec = read("from: Segment/planners, openSearch: {url: 'http://s:1'}");
    assertEquals("copy", spec.served("copy", spec.derived().orElseThrow().table()));
    assertEquals(List.of(), SinkSpec.KIND.reads(spec));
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
  void aBuildingGenerationWritesToRedisOnlyIfNoServingOneDoes() {
    var building = generation(2, GenerationState.BUILDING, REDIS, false);
    var serving = generation(1, GenerationState.SERVING, REDIS, false);
    var frozen = generation(1, GenerationState.SERVING, REDIS, true);
    var elsewhere = generation(1, GenerationState.SERVING, REDIS.replace("r:1", "q:1"), false);
    assertEquals(new RedisRole(true, true, true), role(building));
    assertEquals(new RedisRole(true, true, true), role(building, frozen));
    assertEquals(new RedisRole(true, false, true), role(building, elsewhere));
    assertEquals(RedisRole.NONE, role(building, serving));
    assertEquals(RedisRole.SERVING, role(serving, building));
    assertEquals(
        RedisRole.NONE, role(generation(3, GenerationState.KEPT, REDIS, false), elsewhere));
  }

  @Test
  void theTwoModesOfRedisCannotShareKeys() {
    SinkSpec writes = read("from: shop" + REDIS);
    String other = "from: shop" + REDIS.replace("}", ", mode: invalidate}");
    assertEquals(1, SinkSpec.KIND.conflicts(writes, read(other)).size());
    assertEquals(1, SinkSpec.KIND.conflicts(read(other), writes).size());
    assertEquals(List.of(), SinkSpec.KIND.conflicts(writes, read("from: crm" + REDIS)));
    assertEquals(List.of(), SinkSpec.KIND.conflicts(writes, read(other.replace("r:1", "q:1"))));
    assertEquals(
        List.of(), SinkSpec.KIND.conflicts(writes, read(other.replace("_partition", "_sort"))));
  }

  /** The role of the first. */
  private static RedisRole role(GenerationDescription... all) {
    var target = (SinkSpec.Redis) read("from: shop" + REDIS).target();
    return RedisRole.of(all[0].number(), target, List.of(all), () -> true);
  }

  private static GenerationDescription generation(
      int number, GenerationState state, String target, boolean frozen) {
    return new GenerationDescription(
        number,
        state,
        yaml("from: shop" + target),
        Instant.EPOCH,
        Optional.empty(),
        List.of(),
        Map.of(),
        List.of(),
        frozen,
        Optional.empty());
  }

  private static SinkSpec read(String spec) {
    return Definitions.readStored(yaml(spec), SinkSpec.KIND);
  }

  private static String yaml(String spec) {
    return "apiVersion: byssus/v1\nkind: Sink\nmetadata: {name: copy}\nspec: {" + spec + "}\n";
  }
}
