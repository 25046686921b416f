package io.byssus.mergequeue.run;

import static io.byssus.client.definitions.GenerationState.REMOVING;

import io.byssus.client.ByssusClient;
import io.byssus.client.NamespaceNotFoundException;
import io.byssus.client.RefusedException;
import io.byssus.client.admin.NamespaceSettings;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.GenerationRun;
import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.engine.GenerationResources;
import io.byssus.engine.streams.StreamsLoop;
import io.byssus.engine.streams.StreamsSettings;
import io.byssus.mergequeue.spec.MergeQueueSpec;
import io.byssus.mergequeue.state.QueueStateMachine;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.definitions.v1.PartStatus.Reason;
import io.byssus.proto.definitions.v1.PartStatus.Role;
import io.byssus.proto.definitions.v1.PartStatus.State;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.mergequeue.v1.CheckSettings;
import io.byssus.proto.mergequeue.v1.MergeMethod;
import io.byssus.proto.mergequeue.v1.QueueSettings;
import io.byssus.runtime.kafka.TopicSpec;
import io.byssus.runtime.kafka.Topics;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/**
 * This process' part of a generation. All generations of a definition run the same queue, as
 * members of one group; the one that serves has its settings written into the history.
 */
public final class QueueRun implements GenerationRun, StreamsLoop.Application {
  /** Kept passes are of no use once the branch has moved on for long. */
  private static final Duration KEEP_CHECKS = Duration.ofDays(30);

  private final QueueHost host;
  private final QueueSettings settings;
  private final StreamsLoop loop;
  private volatile GenerationState state;

  private QueueRun(RunnableGeneration generation, QueueHost host) {
    this.host = host;
    this.settings = settings(generation.number(), (MergeQueueSpec) generation.spec());
    this.state = generation.state();
    this.loop = new StreamsLoop(host.names().application(), this, host.context());
  }

  /** Starts it; returns at once. */
  public static QueueRun start(
      RunnableGeneration generation, ReplayerContext context, Map<String, LiveQueue> live) {
    QueueRun run =
        new QueueRun(
            generation,
            new QueueHost(names(generation, context), context, live, generation.paused()));
    run.loop.start();
    return run;
  }

  private static QueueNames names(RunnableGeneration generation, ReplayerContext context) {
    return new QueueNames(
        context.clusterName(), generation.definition().name(), generation.epoch());
  }

  private static QueueSettings settings(int generation, MergeQueueSpec spec) {
    QueueSettings.Builder settings =
        QueueSettings.newBuilder()
            .setGeneration(generation)
            .setRules(QueueStateMachine.RULES)
            .setRepository(spec.repository())
            .setBranch(spec.branch())
            .setMethod(MergeMethod.valueOf(spec.method().name()))
            .setDepth(spec.depth())
            .setRetries(spec.retries());
    spec.checks()
        .forEach(
            check ->
                settings.addChecks(
                    CheckSettings.newBuilder()
                        .setName(check.name())
                        .setCommand(check.command())
                        .setTimeoutMs(check.timeout().toMillis())
                        .addAllPaths(check.paths())));
    return settings.build();
  }

  @Override
  public KafkaStreams prepare(Topics topics, Properties streams) {
    if (host.names().epoch() != 0) {
      deleteFrozenChecks();
    }
    resources(host.names(), true).create(topics, host.context().client());
    var clients =
        new DefaultKafkaClientSupplier() {
          @Override
          public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
            return host.context().kafka().producer((String) config.get("client.id"), config);
          }
        };
    return new KafkaStreams(EventApplier.topology(host.names().events(), host), streams, clients);
  }

  /**
   * Deletes the namespace that a frozen queue has left. Its keys contain the numbers of changes,
   * which the new history uses again.
   */
  private void deleteFrozenChecks() {
    ByssusClient client = host.context().client();
    DefinitionDescription definition =
        client.definitions().get(MergeQueueSpec.NAME, host.names().queue());
    if (definition.serving().filter(serving -> !serving.frozen()).isPresent()) {
      return;
    }
    try {
      Instant created = client.admin().describeNamespace(host.names().checks()).created();
      if (definition.current().filter(wanted -> wanted.applied().isAfter(created)).isPresent()) {
        client.admin().deleteNamespace(host.names().checks());
      }
    } catch (NamespaceNotFoundException e) {
      // Another replayer deleted it, or it was never created.
    }
  }

  @Override
  public void follow(GenerationState newest) {
    state = newest;
  }

  @Override
  public void look(KafkaStreams streams) {
    LiveQueue queue = host.live().get(host.names().queue());
    if (queue != null) {
      queue.look();
      if (state == GenerationState.SERVING) {
        queue.configure(settings);
      }
    }
  }

  @Override
  public GenerationReport report() {
    String problem = loop.problem();
    LiveQueue queue = host.live().get(host.names().queue());
    PartStatus.Builder part =
        StreamsLoop.part("queue", Role.MAIN, problem)
            .setProgress("standby; ready to take over the queue");
    if (queue != null) {
      int waiting = queue.view().state().waiting().size();
      String blocked = queue.board().problem().isEmpty() ? "" : "blocked; ";
      part.setRecords(queue.view().nextOffset())
          .setProgress(
              (queue.view().state().queue().getPaused() ? "paused; " : blocked)
                  + waiting
                  + (waiting == 1 ? " change is waiting" : " changes are waiting"));
    }
    if (problem.isEmpty() && queue == null) {
      part.setState(State.STANDBY);
    } else if (problem.isEmpty() && host.paused()) {
      part.setReason(Reason.DEFINITION_PAUSED);
    } else if (problem.isEmpty() && queue.view().state().queue().getPaused()) {
      part.setReason(Reason.QUEUE_PAUSED);
    } else if (problem.isEmpty() && !queue.board().problem().isEmpty()) {
      part.setReason(Reason.QUEUE_BLOCKED);
    }
    return GenerationReport.newBuilder().addParts(part).setReady(problem.isEmpty()).build();
  }

  @Override
  public void close() {
    loop.close();
  }

  /** Removes the history of a frozen generation, or of the last generation of the definition. */
  public static void remove(RunnableGeneration generation, ReplayerContext context) {
    boolean defined = isDefined(generation.definition(), context);
    if (defined && !generation.frozen()) {
      return;
    }
    resources(names(generation, context), !defined).remove(context);
  }

  /** The successor of a frozen generation shares the namespace of the checks. */
  private static GenerationResources resources(QueueNames names, boolean withChecks) {
    Map<String, String> settings = new HashMap<>(StreamsSettings.KEPT);
    settings.put("message.timestamp.type", "LogAppendTime");
    // The hyphen of Kafka Streams' topics can also continue the name of another queue.
    String changelog = names.application() + "-" + EventApplier.CHANGELOG;
    return new GenerationResources(
        name -> GenerationResources.isOf(names.application(), name) || name.equals(changelog),
        List.of(new TopicSpec(names.events(), 1, settings)),
        withChecks
            ? List.of(NamespaceSettings.of(names.checks()).withDefaultTtl(KEEP_CHECKS))
            : List.of(),
        List.of());
  }

  private static boolean isDefined(DefinitionName name, ReplayerContext context) {
    try {
      return context.client().definitions().get(name.kind(), name.name()).generations().stream()
          .anyMatch(generation -> generation.state() != REMOVING);
    } catch (RefusedException e) {
      if (e.code() == ErrorCode.DEFINITION_NOT_FOUND) {
        return false;
      }
      throw e;
    }
  }
}
