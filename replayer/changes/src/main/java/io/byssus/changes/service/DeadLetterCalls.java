package io.byssus.changes.service;

import io.byssus.definitions.DefinitionKind;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.Needs;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.definitions.yaml.Definitions;
import io.byssus.engine.letters.DeadLetterReader;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.proto.changes.v1.GetDeadLetterRequest;
import io.byssus.proto.changes.v1.GetDeadLetterResponse;
import io.byssus.proto.changes.v1.ListDeadLettersRequest;
import io.byssus.proto.changes.v1.ListDeadLettersResponse;
import io.byssus.proto.changes.v1.ReplayDeadLettersRequest;
import io.byssus.proto.changes.v1.ReplayDeadLettersResponse;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.runtime.access.Caller;
import io.byssus.runtime.kafka.KafkaClients;
import io.byssus.runtime.kafka.Topics;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.flow.FlowContext;
import io.byssus.tables.flow.TableFlow;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.KafkaException;

/** The RPCs that list, open and replay dead letters. */
final class DeadLetterCalls {
  private static final String LOG = "cluster/log";
  private static final int DEFAULT_PAGE_SIZE = 100;
  private static final int MAX_PAGE_SIZE = 1_000;
  private static final Pattern OFFSET = Pattern.compile("[0-9]{0,18}");

  /** The types of the resources that hold a definition's input. */
  private static final Set<String> INPUT_TYPES = Set.of(Needs.TOPIC, "namespace", "history");

  private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(8);

  private final KafkaClients kafka;
  private final Function<Topics, FlowContext> flows;
  private final Supplier<String> cluster;
  private final Function<String, Generation> runningSinks;
  private final Function<DefinitionName, List<Generation>> generations;

  DeadLetterCalls(
      KafkaClients kafka,
      Function<Topics, FlowContext> flows,
      Supplier<String> cluster,
      Function<String, Generation> runningSinks,
      Function<DefinitionName, List<Generation>> generations) {
    this.kafka = kafka;
    this.flows = flows;
    this.cluster = cluster;
    this.runningSinks = runningSinks;
    this.generations = generations;
  }

  ListDeadLettersResponse list(ListDeadLettersRequest request) {
    DeadLetterReader reader = reader("sink", request.getSink(), false);
    int size = request.getPageSize() == 0 ? DEFAULT_PAGE_SIZE : request.getPageSize();
    if (size < 1 || size > MAX_PAGE_SIZE) {
      throw ByssusException.invalid("page_size", "must be 1 to " + MAX_PAGE_SIZE);
    }
    String token = request.getPageToken();
    if (!OFFSET.matcher(token).matches()) {
      throw ByssusException.invalid(
          "page_token", "must be the next_page_token of an earlier response");
    }
    return reader.list(token.isEmpty() ? 0 : Long.parseLong(token), size);
  }

  GetDeadLetterResponse open(GetDeadLetterRequest request) {
    return reader("definition", request.getDefinition(), true)
        .open(request.getId())
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.NOT_FOUND_IN_CLUSTER,
                    "%s has no dead letter %d; it may have been replayed, or have expired"
                        .formatted(request.getDefinition(), request.getId())));
  }

  ReplayDeadLettersResponse replay(ReplayDeadLettersRequest request) {
    String sink = request.getSink();
    if (sink.isEmpty() || sink.contains("/")) {
      throw ByssusException.invalid(
          "sink", "must be the name of a sink; for other kinds, call RebuildDefinition");
    }
    Generation running = runningSinks.apply(sink);
    var generation = new TableGeneration(new DefinitionName(TableInput.SINK, sink), running);
    try (Topics topics = kafka.topics(cluster.get(), KAFKA_TIMEOUT)) {
      long letters =
          TableFlow.family(generation.definition())
              .replayDeadLetters(generation, flows.apply(topics));
      return ReplayDeadLettersResponse.newBuilder().setLetters(letters).build();
    } catch (KafkaException e) {
      throw DeadLetterReader.unavailable(e);
    } catch (InterruptedException e) {
      throw ChangeService.interrupted(e);
    }
  }

  /**
   * Checks the caller's permissions, and returns the reader of the serving generation's letters.
   */
  private DeadLetterReader reader(String field, String text, boolean withContent) {
    Caller caller = Caller.current();
    if (text.equalsIgnoreCase(LOG)) {
      caller.require(Permission.MANAGE_CLUSTER);
      return new DeadLetterReader(kafka, Topics.logDeadLetters(cluster.get()));
    }
    DefinitionName name = parse(field, text);
    boolean sink = name.kind().equals(TableInput.SINK);
    caller.require(new Permission(Level.READ, name.kind(), name.name()));
    if (!sink) {
      new Needs().readsResults(name).toList().forEach(caller::require);
    }
    Generation serving = generations.apply(name).get(0);
    if (withContent) {
      serving
          .getInputsList()
          .forEach(
              input ->
                  caller.require(new Permission(Level.READ, input.getKind(), input.getName())));
      needs(DefinitionKinds.byName().get(name.kind()), name, serving).stream()
          .filter(need -> need.level() == Level.READ && INPUT_TYPES.contains(need.type()))
          .forEach(caller::require);
    }
    try (Topics topics = kafka.topics(cluster.get(), KAFKA_TIMEOUT)) {
      var generation = new TableGeneration(name, serving);
      return new DeadLetterReader(
          kafka, TableFlow.family(name).deadLetterTopic(generation, flows.apply(topics)));
    } catch (KafkaException e) {
      throw DeadLetterReader.unavailable(e);
    }
  }

  private static <S> List<Permission> needs(
      DefinitionKind<S> kind, DefinitionName name, Generation generation) {
    return kind.needs(name.name(), Definitions.readStored(generation.getYaml(), kind)).toList();
  }

  private static DefinitionName parse(String field, String text) {
    if (text.isEmpty()) {
      throw ByssusException.invalid(
          field, "is missing; set it to KIND/NAME, or to the name of a sink");
    }
    DefinitionName name;
    try {
      name = TableInput.parse(text.contains("/") ? text : TableInput.SINK + "/" + text);
    } catch (IllegalArgumentException e) {
      throw ByssusException.invalid(field, "is invalid: " + e.getMessage());
    }
    if (!TableInput.isDerived(name)) {
      throw ByssusException.invalid(
          field, "is a change source, which has no dead letters; name a definition that reads it");
    }
    return name;
  }
}
