package io.byssus.sinks.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.sinks.TargetSpec;
import io.byssus.sinks.kind.SinkKind;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RedisRoleTest {
  private static final String REDIS = ", redis: {address: 'r:1', key: key._partition_key}";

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

  /** The role of the first. */
  private static RedisRole role(GenerationDescription... all) {
    var target = (RedisSpec) target(yaml("from: shop" + REDIS));
    return RedisRole.of(
        all[0].number(),
        List.of(all),
        other -> target.sharesServerWith(target(other.yaml())),
        () -> true);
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
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static TargetSpec target(String yaml) {
    return Definitions.readStored(yaml, SinkKind.KIND).target();
  }

  private static String yaml(String spec) {
    return "apiVersion: byssus/v1\nkind: Sink\nmetadata: {name: copy}\nspec: {" + spec + "}\n";
  }
}
