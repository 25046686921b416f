package io.byssus.replayer;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Family;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.definitions.family.TrialTask;
import io.byssus.definitions.yaml.CheckedDefinition;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.definitions.yaml.PlacementSettings;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.internal.v1.RunTrialRequest;
import io.byssus.proto.internal.v1.RunTrialResponse;
import io.byssus.proto.internal.v1.TrialServiceGrpc;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.config.ConfigException;
import io.byssus.runtime.config.ConfigProblem;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;

/** Checks and tries definitions that are not stored. */
final class TrialService implements BindableService {
  /** Each has a connection to a database, and holds rows in memory. */
  private static final int MAX_RUNNING = 2;

  /** Checks read no rows, and many can arrive together. */
  private static final int MAX_CHECKS = 8;

  private final List<Family> families;
  private final boolean reserved;
  private final Function<ReadGeneration, Optional<ReplayerContext>> contexts;
  private final Semaphore trials = new Semaphore(MAX_RUNNING);
  private final Semaphore checks = new Semaphore(MAX_CHECKS);

  /**
   * @param reserved whether this replayer runs only definitions that select it by their labels
   * @param contexts returns an empty result until the replayer has started
   */
  TrialService(
      List<Family> families,
      boolean reserved,
      Function<ReadGeneration, Optional<ReplayerContext>> contexts) {
    this.families = families;
    this.reserved = reserved;
    this.contexts = contexts;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(TrialServiceGrpc.getServiceDescriptor())
        .unary(TrialServiceGrpc.getRunTrialMethod(), this::runTrial)
        .build();
  }

  private RunTrialResponse runTrial(RunTrialRequest request) {
    Semaphore running = request.getCheckOnly() ? checks : trials;
    if (!running.tryAcquire()) {
      throw new ByssusException(
          ErrorCode.OVERLOADED, "the replayer is busy with other trials; try again");
    }
    RunTrialResponse.Builder response = RunTrialResponse.newBuilder();
    try {
      TrialTask task = task(request);
      var kind = DefinitionKinds.byName().get(task.generation().definition().kind());
      if (reserved && PlacementSettings.of(request.getYaml(), kind).labels().isEmpty()) {
        throw new ByssusException(
            ErrorCode.NOT_LEADER, "all replayers are reserved for other definitions");
      }
      Family family =
          families.stream()
              .filter(each -> each.kinds().stream().anyMatch(one -> one.name().equals(kind.name())))
              .findFirst()
              .orElseThrow();
      ReplayerContext context =
          contexts
              .apply(new ReadGeneration(task.generation(), Optional.of(family), ""))
              .orElseThrow(
                  () ->
                      new ByssusException(
                          ErrorCode.NOT_LEADER, "no replayer has finished starting"));
      response.setTrial(family.trial(task, context));
    } catch (ConfigException e) {
      for (ConfigProblem problem : e.problems()) {
        response
            .addProblemsBuilder()
            .setLine(problem.line())
            .setColumn(problem.column())
            .setText(problem.text());
      }
    } catch (IOException | KafkaException | IllegalStateException | IllegalArgumentException e) {
      // A database, Kafka, a secret or a plug-in is missing or fails.
      throw new ByssusException(ErrorCode.NO_REPLICA, String.valueOf(e.getMessage()), e);
    } finally {
      running.release();
    }
    return response.build();
  }

  private static TrialTask task(RunTrialRequest request) {
    CheckedDefinition definition = Definitions.read(request.getYaml()).get(0);
    Map<DefinitionName, Integer> inputs = new HashMap<>();
    for (var input : request.getInputsList()) {
      inputs.put(new DefinitionName(input.getKind(), input.getName()), input.getGeneration());
    }
    Map<DefinitionName, Object> newInputs = new HashMap<>();
    for (String yaml : request.getInputYamlsList()) {
      Definitions.read(yaml).forEach(input -> newInputs.put(input.name(), input.spec()));
    }
    var generation =
        new RunnableGeneration(
            0, definition.name(), definition.spec(), inputs, GenerationState.BUILDING, false, 0);
    return new TrialTask(
        generation, request.getYaml(), request.getCheckOnly(), newInputs, request.getKeysList());
  }
}
