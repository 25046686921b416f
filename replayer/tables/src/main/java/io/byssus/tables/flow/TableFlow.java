package io.byssus.tables.flow;

import io.byssus.client.ByssusClientException;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Families;
import io.byssus.keys.TableName;
import io.byssus.model.ByssusException;
import io.byssus.tables.ChangeSourceSpec;
import io.byssus.tables.ChangeTopics;
import io.byssus.tables.ColumnUse;
import io.byssus.tables.TableGeneration;
import io.byssus.tables.TableInput;
import io.byssus.tables.TopicClock.Stage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How changes reach a generation from the event topics and captured tables at the start of the
 * graph. Each family describes its own generations, as a {@link TableFamily}. Immutable.
 */
public final class TableFlow {
  private static final List<TableFamily> FAMILIES =
      Families.load().stream()
          .filter(TableFamily.class::isInstance)
          .map(TableFamily.class::cast)
          .toList();

  /** Each node follows those that it reads from. The flow leads into the last one. */
  private final List<Node> nodes;

  private final List<Root> roots;

  /** A generation that is not a change source. */
  private record Node(TableGeneration generation, GenerationFlow flow) {}

  /**
   * A generation of a change source.
   *
   * @param tables what the flow's generations together read from it
   */
  public record Root(
      TableGeneration generation, ChangeTopics topics, Map<TableName, ColumnUse> tables) {
    public Root {
      tables = Map.copyOf(tables);
    }

    /** Whether it captures a SQL database. */
    public boolean hasCommits() {
      return ((ChangeSourceSpec) generation.spec()).origin().hasCommits();
    }
  }

  private TableFlow(List<Node> nodes, List<Root> roots) {
    this.nodes = List.copyOf(nodes);
    this.roots = List.copyOf(roots);
  }

  /** Resolves the flow into a generation that has started, and is not a change source. Blocks. */
  public static TableFlow of(TableGeneration generation, FlowContext context) {
    return new Resolver(context)
        .flow(new Node(generation, family(generation.definition()).flow(generation, context)));
  }

  /** Resolves the flow into a generation's namespace, which is given by its own name. Blocks. */
  public static TableFlow of(TableGeneration generation, String namespace, FlowContext context) {
    return new Resolver(context)
        .flow(
            new Node(
                generation, family(generation.definition()).flow(generation, namespace, context)));
  }

  /**
   * One pass through the stages of all definitions that precede a generation. Blocks.
   *
   * @param inputs the generations that it reads from
   * @return empty while one of the inputs is being built, or the control plane is unavailable
   */
  public static Optional<List<Stage>> upstream(
      Map<DefinitionName, Integer> inputs, FlowContext context) {
    var resolver = new Resolver(context);
    try {
      List<TableGeneration> direct = inputs.entrySet().stream().map(resolver::fetch).toList();
      // Only these must be built: a view can serve before its source is.
      if (direct.stream().anyMatch(TableGeneration::building)) {
        return Optional.empty();
      }
      direct.forEach(resolver::visit);
      return Optional.of(computing(List.copyOf(resolver.nodes.values())).distinct().toList());
    } catch (ByssusException | ByssusClientException e) {
      // The caller retries, and fires no timer until then.
      return Optional.empty();
    }
  }

  /** The change sources at any depth. One source can occur with several generations. */
  public List<Root> roots() {
    return roots;
  }

  /** The flow without the other roots, and without the generations that only those reach. */
  public TableFlow from(Predicate<Root> included) {
    List<Root> kept = roots.stream().filter(included).toList();
    Set<Integer> reached =
        kept.stream()
            .map(root -> root.generation.number())
            .collect(Collectors.toCollection(HashSet::new));
    List<Node> between = new ArrayList<>();
    for (Node node : nodes.subList(0, nodes.size() - 1)) {
      if (node.generation.inputs().values().stream().anyMatch(reached::contains)) {
        reached.add(node.generation.number());
        between.add(node);
      }
    }
    between.add(last());
    return new TableFlow(between, kept);
  }

  /**
   * A {@link FlowBarrier} passes these stages once the readable results include what the roots'
   * topics contained at its start.
   */
  public List<Stage> stages() {
    return Stream.concat(computing(nodes), last().flow.serving().stream()).toList();
  }

  /** The generation to which the consumer group of one of the {@link #stages} belongs. */
  public TableGeneration owner(String group) {
    return nodes.stream()
        .filter(node -> node.flow.computing().stream().anyMatch(one -> one.group().equals(group)))
        .findFirst()
        .orElse(last())
        .generation;
  }

  private Node last() {
    return nodes.get(nodes.size() - 1);
  }

  private static Stream<Stage> computing(List<Node> nodes) {
    return nodes.stream().flatMap(node -> node.flow.computing().stream());
  }

  /** The family of a definition that reads or has a table. */
  public static TableFamily family(DefinitionName definition) {
    return FAMILIES.stream()
        .filter(one -> one.kinds().stream().anyMatch(k -> k.name().equals(definition.kind())))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(definition + " reads no table"));
  }

  /** Visits each generation once. The maps' keys are generation numbers, which are unique. */
  private static final class Resolver {
    private final FlowContext context;
    private final Map<Integer, TableGeneration> fetched = new HashMap<>();
    private final Map<Integer, Node> nodes = new LinkedHashMap<>();
    private final Map<Integer, Map<TableName, ColumnUse>> captured = new TreeMap<>();

    Resolver(FlowContext context) {
      this.context = context;
    }

    TableFlow flow(Node last) {
      add(last);
      List<Root> roots = new ArrayList<>();
      captured.forEach(
          (number, tables) -> {
            TableGeneration source = fetched.get(number);
            ChangeTopics topics =
                TableInput.topics(context.clusterName(), source.definition(), number);
            roots.add(new Root(source, topics, tables));
          });
      return new TableFlow(List.copyOf(nodes.values()), roots);
    }

    TableGeneration fetch(Map.Entry<DefinitionName, Integer> input) {
      return fetched.computeIfAbsent(
          input.getValue(), number -> context.generation(input.getKey(), number));
    }

    void visit(TableGeneration generation) {
      if (TableInput.isDerived(generation.definition())
          && !nodes.containsKey(generation.number())) {
        add(new Node(generation, family(generation.definition()).flow(generation, context)));
      }
    }

    private void add(Node node) {
      for (Map.Entry<DefinitionName, Integer> input : node.generation.inputs().entrySet()) {
        visit(fetch(input));
        if (!TableInput.isDerived(input.getKey())) {
          var tables = captured.computeIfAbsent(input.getValue(), first -> new HashMap<>());
          node.flow
              .tables()
              .getOrDefault(input.getKey(), Map.of())
              .forEach((table, use) -> tables.merge(table, use, ColumnUse::and));
        }
      }
      nodes.put(node.generation.number(), node);
    }
  }
}
