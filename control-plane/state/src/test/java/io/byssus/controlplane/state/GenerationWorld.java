package io.byssus.controlplane.state;

import io.byssus.model.ErrorCode;
import io.byssus.model.Formats;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.PartStatus;
import io.byssus.proto.internal.v1.ConnectionCheck;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.GenerationReport;
import io.byssus.proto.internal.v1.StoredDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A random schedule around the rules: somebody applies, rolls back and deletes three definitions of
 * which one reads from the other; two replayers that know the definitions of some time ago build
 * them; a leader plans by what they last reported, and its plans are carried out late. The source
 * also gets new addresses; see {@link ModelConnections}.
 */
final class GenerationWorld {
  private static final DefinitionKey SOURCE = new DefinitionKey("Source", "db");
  private static final DefinitionKey SINK = new DefinitionKey("Sink", "copy");
  private static final DefinitionKey VIEW = new DefinitionKey("View", "sums");
  private static final List<DefinitionKey> CHAIN = List.of(SOURCE, SINK, VIEW);
  private static final int STEPS = 400;
  private static final int MOST_EVENTS = 12;

  private final SplittableRandom random;
  private final Flaw flaw;
  private final ModelConnections connections;
  private final LiveState live = LiveState.ready(1, 1, 1);
  private final GenerationPlanner planner =
      new GenerationPlanner(Duration.ofMillis(DefinitionCommands.KEEP_MS));
  private final List<Replayer> replayers = List.of(new Replayer("r1"), new Replayer("r2"));

  /** What the leader has heard since it began to lead. */
  private final Map<String, List<GenerationReport>> heard = new HashMap<>();

  private final Map<String, Long> heardRevisions = new HashMap<>();
  private List<ControlCommand> plan = List.of();

  /** The text that each definition is to have in the end. */
  private final Map<DefinitionKey, String> wanted = new TreeMap<>();

  /** How far each generation has read the source: outlives it, as consumer groups' offsets do. */
  private final Map<Integer, Integer> offsets = new HashMap<>();

  private final Set<Integer> caughtUp = new HashSet<>();

  /** The generations of which there is something: topics, namespaces. */
  private final Set<Integer> left = new HashSet<>();

  private int events;
  private long now = 1_000;

  private static final class Replayer {
    private final String id;
    private Definitions known = Definitions.NONE;

    Replayer(String id) {
      this.id = id;
    }
  }

  /** The rule that is switched off. */
  enum Flaw {
    NONE,
    /** The leader forgets a generation as soon as one replayer has removed it. */
    HASTY_LEADER,
    TRUSTS_NEW_ADDRESS,
    TRUSTS_OUTDATED_ADDRESS
  }

  GenerationWorld(long seed, Flaw flaw) {
    this.random = new SplittableRandom(seed);
    this.flaw = flaw;
    this.connections = new ModelConnections(flaw);
    live.granted(DefinitionCommands.raise(Formats.OLDEST_RUNNING));
  }

  void run() {
    for (int i = 0; i < STEPS; i++) {
      now += random.nextInt(20);
      Replayer replayer = replayers.get(random.nextInt(2));
      switch (random.nextInt(16)) {
        case 0 -> command();
        case 1 -> events += events < MOST_EVENTS ? 1 : 0;
        case 2 -> heard.clear();
        case 3, 4 -> replayer.known = live.state().definitions();
        case 5, 6 -> report(replayer);
        case 7, 8 -> plan = plan();
        case 9, 10 -> carryOut();
        default -> work(replayer);
      }
    }
    rest();
    compare();
  }

  private void command() {
    DefinitionKey key = CHAIN.get(random.nextInt(3));
    String text = "text " + random.nextInt(3) + (key.equals(SOURCE) ? address() : "");
    switch (random.nextInt(10)) {
      case 0 -> {
        if (take(DefinitionCommands.remove(now, key.kind(), key.name()))) {
          wanted.remove(key);
        }
      }
      case 1, 2 -> revert(key);
      case 3, 4 -> reconnect();
      default -> {
        if (take(DefinitionCommands.store(now, text(key, text)))) {
          wanted.put(key, text);
        }
      }
    }
  }

  private String address() {
    return ModelConnections.address(wanted.getOrDefault(SOURCE, "@0"));
  }

  private void reconnect() {
    if (!wanted.containsKey(SOURCE)) {
      return;
    }
    String address = "@" + random.nextInt(4);
    String yaml = wanted.get(SOURCE).replace(address(), address);
    StoredDefinition source = live.state().definitions().get(SOURCE).orElseThrow();
    DefinitionText text =
        text(SOURCE, yaml).toBuilder()
            .addAllReconnections(ModelConnections.move(source, address(), address))
            .build();
    int last = live.state().definitions().lastGeneration();
    check(take(DefinitionCommands.store(now, text)), "a new address is refused");
    check(live.state().definitions().lastGeneration() == last, "a new address causes a rebuild");
    wanted.put(SOURCE, yaml);
  }

  private void revert(DefinitionKey key) {
    Optional<Generation> kept = kept(key);
    if (kept.isPresent()
        && take(DefinitionCommands.revert(now, key.kind(), key.name(), kept.get().getNumber()))) {
      wanted.put(key, kept.get().getYaml());
    }
  }

  private Optional<Generation> kept(DefinitionKey key) {
    return live.state().definitions().get(key).stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .filter(generation -> generation.getState() == GenerationState.KEPT)
        .findFirst();
  }

  private static DefinitionText text(DefinitionKey key, String yaml) {
    int place = CHAIN.indexOf(key);
    return place == 0
        ? DefinitionCommands.text(key.kind(), key.name(), yaml)
        : DefinitionCommands.text(key.kind(), key.name(), yaml, CHAIN.get(place - 1).toString());
  }

  /** Applies a command; whatever it comes to, what must always hold is looked at. */
  private boolean take(ControlCommand command) {
    ControlPlaneState before = live.state();
    Decision decision = live.apply(command);
    if (decision instanceof Decision.Rejected rejected) {
      boolean fair = rejected.reason().code() != ErrorCode.INVALID_REQUEST;
      check(fair || isFull(), command + " is refused: " + rejected.reason());
    }
    for (StoredDefinition definition : live.state().definitions().all()) {
      GenerationInvariants.checkStates(definition);
      for (Generation generation : definition.getGenerationsList()) {
        check(before, DefinitionKey.of(definition), generation);
      }
    }
    for (DefinitionKey key : CHAIN) {
      boolean served = before.image().namespace(key.name()).isPresent();
      check(
          !served || command.hasRemoveDefinition() || serving(key).isPresent(),
          "the name of " + key + " leads nowhere after " + command);
    }
    return decision instanceof Decision.Accepted;
  }

  private boolean isFull() {
    return live.state().definitions().all().stream()
        .anyMatch(d -> d.getGenerationsCount() == DefinitionDraft.MAX_GENERATIONS);
  }

  private void check(ControlPlaneState before, DefinitionKey key, Generation generation) {
    int number = generation.getNumber();
    boolean isNew = before.definitions().generation(number).isEmpty();
    check(!isNew || !offsets.containsKey(number), number + " finds the offsets of a former life");
    if (!Definitions.runs(generation)) {
      return;
    }
    boolean serves = generation.getState() == GenerationState.SERVING;
    check(!serves || generation.getServedMs() > 0, number + " serves and was never built");
    check(!serves || caughtUp.contains(number), number + " serves and was never caught up");
    check(
        !serves || generation.getNamespacesCount() == 0 || serving(key).equals(Optional.of(number)),
        "the name of " + key + " does not lead to " + number);
    GenerationInvariants.checkInputs(
        live.state().definitions(), generation, servesEarly(generation));
  }

  /** Every other reader of the source needs only a part of it, as a view does. */
  private static boolean servesEarly(Generation generation) {
    return generation.getNumber() % 2 == 0
        && generation.getInputsList().stream().map(DefinitionKey::of).anyMatch(SOURCE::equals);
  }

  private static void check(boolean holds, String problem) {
    if (!holds) {
      throw new AssertionError(problem);
    }
  }

  private Optional<Integer> serving(DefinitionKey key) {
    return live.image()
        .namespace(key.name())
        .map(entry -> Integer.parseInt(entry.getRules().getName().substring(2)));
  }

  private static String namespace(int generation) {
    return "_g" + generation;
  }

  private void work(Replayer replayer) {
    for (StoredDefinition definition : replayer.known.all()) {
      for (Generation generation : definition.getGenerationsList()) {
        if (Definitions.runs(generation)) {
          build(generation);
        } else {
          remove(generation.getNumber());
        }
      }
    }
  }

  private void build(Generation generation) {
    int number = generation.getNumber();
    if (left.add(number) && live.image().namespace(namespace(number)).isEmpty()) {
      live.granted(Commands.namespace(namespace(number)));
    }
    if (generation.getInputsCount() == 0 && !connections.resumes(generation, isRunning(number))) {
      return;
    }
    int end =
        generation.getInputsList().stream()
            .mapToInt(input -> offsets.getOrDefault(input.getGeneration(), 0))
            .findFirst()
            .orElse(events);
    int offset = offsets.getOrDefault(number, 0);
    offset += offset < end ? 1 : 0;
    offsets.put(number, offset);
    if (offset == events) {
      caughtUp.add(number);
    }
  }

  private boolean isRunning(int number) {
    return live.state().definitions().generation(number).stream()
        .anyMatch(owned -> Definitions.runs(owned.generation()));
  }

  private void remove(int number) {
    left.remove(number);
    if (live.image().namespace(namespace(number)).isPresent()) {
      live.granted(Commands.delete(namespace(number), 1, now));
    }
  }

  private void report(Replayer replayer) {
    List<GenerationReport> reports = new ArrayList<>();
    for (StoredDefinition definition : replayer.known.all()) {
      for (Generation generation : definition.getGenerationsList()) {
        int number = generation.getNumber();
        GenerationReport.Builder report = GenerationReport.newBuilder().setGeneration(number);
        if (Definitions.runs(generation)) {
          report
              .setConnectionRevision(generation.getConnection().getRevision())
              .setConnectionCheck(connections.check(generation))
              .setReady(caughtUp.contains(number))
              .putNamespaces(definition.getName(), namespace(number))
              .addParts(
                  PartStatus.newBuilder().setLagRecords(events - offsets.getOrDefault(number, 0)));
          if (servesEarly(generation) && report.getReady()) {
            report.addLoadedInputs(generation.getInputs(0).getGeneration());
          }
        } else {
          report.setRemoved(!left.contains(number));
        }
        reports.add(report.build());
      }
    }
    heard.put(replayer.id, reports);
    heardRevisions.put(replayer.id, replayer.known.revision());
  }

  private List<ControlCommand> plan() {
    Map<String, List<GenerationReport>> reports = new HashMap<>(heard);
    boolean complete =
        heard.size() == replayers.size()
            && heardRevisions.values().stream()
                .allMatch(revision -> revision == live.state().definitions().revision());
    if (flaw == Flaw.HASTY_LEADER) {
      reports.remove("r2");
      complete = true;
    }
    return planner.plan(live.state(), now, new GenerationReports(reports, complete));
  }

  private void carryOut() {
    if (!plan.isEmpty()) {
      ControlCommand command = plan.get(random.nextInt(plan.size()));
      take(ControlPlaneStateMachine.sealed(command.toBuilder().setNowMs(now).build()));
    }
  }

  /** Nothing is applied any more, and everybody does what is left to be done. */
  private void rest() {
    for (int i = 0; i < 60; i++) {
      now += DefinitionCommands.KEEP_MS / 4;
      for (Replayer replayer : replayers) {
        work(replayer);
        replayer.known = live.state().definitions();
        work(replayer);
        report(replayer);
      }
      for (ControlCommand command : plan()) {
        take(ControlPlaneStateMachine.sealed(command.toBuilder().setNowMs(now).build()));
      }
    }
  }

  private void compare() {
    Set<Integer> present = new HashSet<>();
    for (DefinitionKey key : CHAIN) {
      Optional<StoredDefinition> definition = live.state().definitions().get(key);
      check(definition.isPresent() == wanted.containsKey(key), key + " is " + definition);
      if (definition.isEmpty()) {
        check(serving(key).isEmpty(), key + " is deleted and serves");
        continue;
      }
      Generation serves = definition.get().getGenerations(0);
      check(serves.getState() == GenerationState.SERVING, "at rest there is " + definition);
      check(serves.getYaml().equals(wanted.get(key)), serves + " is not " + wanted.get(key));
      check(serving(key).equals(Optional.of(serves.getNumber())), key + " leads elsewhere");
      for (Generation generation : definition.get().getGenerationsList()) {
        present.add(generation.getNumber());
        boolean needed = generation == serves || isRead(generation.getNumber());
        check(needed, "nobody needs " + generation);
        if (!isHeld(generation)) {
          check(!ConnectionRules.isPending(generation), generation + " is never confirmed");
          check(offsets.get(generation.getNumber()) == events, generation + " does not run on");
        }
      }
    }
    check(left.equals(present), "something is left of " + left + ", there are " + present);
  }

  /** Whether a generation is, or reads from, a replaced one that has no address of its database. */
  private boolean isHeld(Generation generation) {
    Definitions all = live.state().definitions();
    return (generation.getState() == GenerationState.KEPT
            && connections.check(generation) == ConnectionCheck.CONNECTION_CHECK_OTHER_DATABASE)
        || generation.getInputsList().stream()
            .anyMatch(
                input -> isHeld(all.generation(input.getGeneration()).orElseThrow().generation()));
  }

  private boolean isRead(int number) {
    return live.state().definitions().all().stream()
        .flatMap(definition -> definition.getGenerationsList().stream())
        .flatMap(generation -> generation.getInputsList().stream())
        .anyMatch(input -> input.getGeneration() == number);
  }
}
