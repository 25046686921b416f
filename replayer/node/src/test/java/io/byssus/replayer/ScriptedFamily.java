package io.byssus.replayer;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TakeOverRequiredException;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.replayer.connectors.ConnectorSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs connectors' definitions as a test says, and remembers what it was asked for. */
final class ScriptedFamily implements Family {
  final Set<Integer> running = ConcurrentHashMap.newKeySet();
  final Map<Integer, AtomicInteger> removals = new ConcurrentHashMap<>();

  /** The generations that cannot be started. */
  final Set<Integer> broken = ConcurrentHashMap.newKeySet();

  /** Whether starts and removals need a take-over. */
  volatile boolean needsTakeOver;

  /** Whether generations share their connectors. */
  volatile boolean keepsConnectors;

  @Override
  public List<DefinitionKind<?>> kinds() {
    return List.of(ConnectorSpec.KIND);
  }

  @Override
  public boolean keepsConnectors(String kind) {
    return keepsConnectors;
  }

  @Override
  public GenerationRun start(RunnableGeneration generation, ReplayerContext context) {
    requireTakeOver();
    if (broken.contains(generation.number())) {
      throw new IllegalStateException("it is broken");
    }
    running.add(generation.number());
    return new GenerationRun() {
      @Override
      public Map<String, Map<String, String>> connectors() {
        return Map.of("c", Map.of("generation", "" + generation.number()));
      }

      @Override
      public GenerationReport report() {
        return GenerationReport.newBuilder()
            .setReady(true)
            .addParts(PartStatus.newBuilder().setPart("all").setRunning(true))
            .build();
      }

      @Override
      public void close() {
        running.remove(generation.number());
      }
    };
  }

  @Override
  public void remove(RunnableGeneration generation, ReplayerContext context) {
    requireTakeOver();
    removals.computeIfAbsent(generation.number(), n -> new AtomicInteger()).incrementAndGet();
  }

  private void requireTakeOver() {
    if (needsTakeOver) {
      throw new TakeOverRequiredException("it is shared");
    }
  }
}
