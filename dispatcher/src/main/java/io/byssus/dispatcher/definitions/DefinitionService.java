package io.byssus.dispatcher.definitions;

import io.byssus.clustermap.ClusterImage;
import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.DispatcherContext;
import io.byssus.definitions.yaml.DefinitionKinds;
import io.byssus.dispatcher.calls.LeaderCalls;
import io.byssus.model.ByssusException;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.ApplyDefinitionsRequest;
import io.byssus.proto.definitions.v1.ApplyDefinitionsResponse;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc;
import io.byssus.proto.definitions.v1.DeleteDefinitionRequest;
import io.byssus.proto.definitions.v1.DeleteDefinitionResponse;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.definitions.v1.GenerationState;
import io.byssus.proto.definitions.v1.GetDefinitionRequest;
import io.byssus.proto.definitions.v1.GetDefinitionResponse;
import io.byssus.proto.definitions.v1.ListDefinitionsRequest;
import io.byssus.proto.definitions.v1.ListDefinitionsResponse;
import io.byssus.proto.definitions.v1.PauseDefinitionRequest;
import io.byssus.proto.definitions.v1.PauseDefinitionResponse;
import io.byssus.proto.definitions.v1.RebuildDefinitionRequest;
import io.byssus.proto.definitions.v1.RebuildDefinitionResponse;
import io.byssus.proto.definitions.v1.ResumeDefinitionRequest;
import io.byssus.proto.definitions.v1.ResumeDefinitionResponse;
import io.byssus.proto.definitions.v1.RollbackDefinitionRequest;
import io.byssus.proto.definitions.v1.RollbackDefinitionResponse;
import io.byssus.proto.definitions.v1.TryDefinitionRequest;
import io.byssus.proto.definitions.v1.TryDefinitionResponse;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.DefinitionResponses;
import io.byssus.runtime.Rpcs;
import io.byssus.runtime.access.Caller;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The definitions API. */
public final class DefinitionService implements BindableService {
  private static final String REBUILT = "# Rebuild ";

  private final StoredDefinitions stored;
  private final DispatcherContext context;
  private final Supplier<String> clusterName;
  private final Supplier<ClusterImage> map;
  private final DefinitionEndpoints endpoints = new DefinitionEndpoints();

  /** A service that stores nothing itself. */
  public DefinitionService(LeaderCalls leader, DispatcherContext context) {
    this.context = context;
    this.map = context.map();
    this.clusterName = context::clusterName;
    stored = new StoredDefinitions(leader);
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(DefinitionServiceGrpc.getServiceDescriptor())
        .unary(DefinitionServiceGrpc.getApplyDefinitionsMethod(), this::applyDefinitions)
        .unary(DefinitionServiceGrpc.getTryDefinitionMethod(), this::tryDefinition)
        .unary(DefinitionServiceGrpc.getGetDefinitionMethod(), this::getDefinition)
        .unary(DefinitionServiceGrpc.getListDefinitionsMethod(), this::listDefinitions)
        .unary(DefinitionServiceGrpc.getDeleteDefinitionMethod(), this::deleteDefinition)
        .unary(DefinitionServiceGrpc.getRollbackDefinitionMethod(), this::rollbackDefinition)
        .unary(DefinitionServiceGrpc.getRebuildDefinitionMethod(), this::rebuildDefinition)
        .unary(DefinitionServiceGrpc.getPauseDefinitionMethod(), this::pauseDefinition)
        .unary(DefinitionServiceGrpc.getResumeDefinitionMethod(), this::resumeDefinition)
        .build();
  }

  /** All definitions, for a health check. Those that the caller may not describe have no name. */
  public List<Definition> allWithHiddenNames(Supplier<Duration> pageTimeout) {
    List<StoredDefinition> all = stored.all(pageTimeout);
    Set<StoredDefinition> visible = Set.copyOf(access().visible(all));
    return all.stream()
        .map(each -> visible.contains(each) ? each : each.toBuilder().clearName().build())
        .map(this::toResponse)
        .toList();
  }

  private ApplyDefinitionsResponse applyDefinitions(ApplyDefinitionsRequest request) {
    DefinitionApplier text = new DefinitionApplier(stored, access(), request.getYaml());
    text.refuseUnsafeSettings(clusterName.get());
    text.refuseNewerSettings(map.get().format());
    var partitions =
        new DefaultPartitions(
            () -> DefaultPartitions.hasOneBroker(context.kafka(), clusterName.get()));
    List<StoredDefinition> before = stored.all();
    var trials = new DefinitionTrials(context, before, text.definitions());
    if (trials.canRefuse()) {
      List<AppliedDefinition> planned = text.apply(true, before, map.get(), partitions);
      trials.refuseMismatches(planned, text.definitions(), request.getValidateOnly());
    }
    List<AppliedDefinition> applied =
        text.apply(request.getValidateOnly(), before, map.get(), partitions);
    return ApplyDefinitionsResponse.newBuilder()
        .addAllApplied(trials.check(applied, request.getValidateOnly()))
        .build();
  }

  private TryDefinitionResponse tryDefinition(TryDefinitionRequest request) {
    DefinitionApplier text = new DefinitionApplier(stored, access(), request.getYaml());
    text.refuseUnsafeSettings(clusterName.get());
    List<StoredDefinition> all = stored.all();
    text.link(new DefinitionGraph(all));
    return new DefinitionTrials(context, all, text.definitions()).run(request);
  }

  private GetDefinitionResponse getDefinition(GetDefinitionRequest request) {
    StoredDefinition found = find(new DefinitionName(request.getKind(), request.getName()));
    Definition.Builder shown = toResponse(found).toBuilder().mergeFrom(endpoints.of(found));
    return GetDefinitionResponse.newBuilder().setDefinition(shown).build();
  }

  private ListDefinitionsResponse listDefinitions(ListDefinitionsRequest request) {
    DefinitionAccess access = access();
    ListStoredDefinitionsRequest.Builder next =
        ListStoredDefinitionsRequest.newBuilder()
            .setKind(request.getKind())
            .setWithStatus(request.getWithStatus())
            .setPageSize(request.getPageSize())
            .setPageToken(request.getPageToken());
    List<StoredDefinition> visible;
    do {
      ListStoredDefinitionsResponse page = stored.page(next.build());
      visible = access.visible(page.getDefinitionsList());
      // Full pages skip hidden definitions with the fewest calls.
      next.setPageToken(page.getNextPageToken()).clearPageSize();
    } while (visible.isEmpty() && !next.getPageToken().isEmpty());
    if (visible.isEmpty() && !request.getKind().isEmpty()) {
      requireKnownKind(request.getKind());
    }
    boolean cut = request.getPageSize() > 0 && visible.size() > request.getPageSize();
    List<StoredDefinition> listed = cut ? visible.subList(0, request.getPageSize()) : visible;
    ListDefinitionsResponse.Builder response = ListDefinitionsResponse.newBuilder();
    for (StoredDefinition each : listed) {
      Definition.Builder shown = toResponse(each).toBuilder();
      if (request.getWithStatus()) {
        shown.mergeFrom(endpoints.of(each));
      }
      if (request.getWithoutYaml()) {
        shown.getGenerationsBuilderList().forEach(Generation.Builder::clearYaml);
      }
      response.addDefinitions(shown);
    }
    if (cut || !next.getPageToken().isEmpty()) {
      // The control plane's token names its last definition, which can be a hidden one.
      StoredDefinition last = listed.get(listed.size() - 1);
      response.setNextPageToken(last.getKind() + "/" + last.getName());
    }
    return response.build();
  }

  private static void requireKnownKind(String kind) {
    Set<String> kinds = DefinitionKinds.byName().keySet();
    if (!kinds.contains(kind)) {
      throw ByssusException.invalid(
          "kind",
          "'%s' is not a definition kind; the kinds are %s"
              .formatted(kind, String.join(", ", kinds)));
    }
  }

  private DeleteDefinitionResponse deleteDefinition(DeleteDefinitionRequest request) {
    DefinitionName name = new DefinitionName(request.getKind(), request.getName());
    access().hidingNames(() -> stored.remove(name));
    return DeleteDefinitionResponse.getDefaultInstance();
  }

  private RollbackDefinitionResponse rollbackDefinition(RollbackDefinitionRequest request) {
    DefinitionName name = new DefinitionName(request.getKind(), request.getName());
    DefinitionAccess access = access();
    access.requireManage(name);
    StoredDefinition found = find(name);
    Generation generation =
        request.getGeneration() == 0
            ? previous(name, found)
            : numbered(name, found, request.getGeneration());
    var graph = new DefinitionGraph(stored.all());
    access.requireToServe(name, generation, graph);
    StoredDefinitions.spec(name, generation)
        .flatMap(spec -> missingTable(graph, name, spec, StoredDefinitions.inputs(generation)))
        .ifPresent(
            problem -> {
              throw ByssusException.invalid(
                  "generation", "cannot serve again: " + access.hideNames(problem));
            });
    return RollbackDefinitionResponse.newBuilder()
        .setDefinition(
            toResponse(access.hidingNames(() -> stored.revert(name, generation.getNumber()))))
        .build();
  }

  /** Why an earlier spec would leave the definition or one of its readers without a table. */
  private static Optional<String> missingTable(
      DefinitionGraph graph, DefinitionName name, Object spec, List<DefinitionName> inputs) {
    graph.put(name, spec, inputs);
    return inputs.stream()
        .flatMap(input -> graph.unreadable(name, input).stream())
        .findFirst()
        .or(() -> graph.strandedReader(name));
  }

  /**
   * A generation is identified by its text. The replaced one gets a comment, so that a later apply
   * of the text finds the new one.
   */
  private RebuildDefinitionResponse rebuildDefinition(RebuildDefinitionRequest request) {
    DefinitionName name = new DefinitionName(request.getKind(), request.getName());
    DefinitionAccess access = access();
    access.requireManage(name);
    List<Generation> all = find(name).getGenerationsList();
    int highest = all.stream().mapToInt(Generation::getNumber).max().orElse(0);
    var graph = new DefinitionGraph(stored.all());
    Generation current =
        graph
            .stored(name)
            .orElseThrow(
                () ->
                    new ByssusException(
                        ErrorCode.DEFINITION_NOT_FOUND, name + " is being deleted"));
    access.requireToServe(name, current, graph);
    if (current.getFrozen()) {
      throw name.frozenError();
    }
    String yaml = current.getYaml().replaceFirst("^" + REBUILT + "\\d+: .*\n", "");
    var text =
        DefinitionText.newBuilder()
            .setKind(name.kind())
            .setName(name.name())
            .setAuthor(access.author());
    StoredDefinitions.inputs(current)
        .forEach(input -> text.addInputsBuilder().setKind(input.kind()).setName(input.name()));
    // After a rollback, a kept generation can have the text.
    boolean taken =
        all.stream()
            .anyMatch(
                other ->
                    other.getNumber() != current.getNumber()
                        && other.getState() != GenerationState.REMOVING
                        && other.getYaml().equals(yaml));
    DefinitionText next = text.setYaml(taken ? REBUILT + highest + ": new\n" + yaml : yaml).build();
    DefinitionText replaced =
        text.setYaml(REBUILT + highest + ": replaced\n" + yaml)
            .setSameAs(current.getNumber())
            .setSameAsRevision(current.getConnection().getRevision())
            .build();
    for (DefinitionText each : List.of(replaced, next)) {
      access.hidingNames(() -> stored.store(List.of(each), false));
    }
    return RebuildDefinitionResponse.newBuilder().setDefinition(toResponse(find(name))).build();
  }

  /** Whether a rebuild has replaced a generation, so that no text leads back to it. */
  static boolean isReplaced(Generation generation) {
    return generation
        .getYaml()
        .lines()
        .limit(1)
        .anyMatch(l -> l.matches(REBUILT + "\\d+: replaced"));
  }

  private PauseDefinitionResponse pauseDefinition(PauseDefinitionRequest request) {
    DefinitionName name = new DefinitionName(request.getKind(), request.getName());
    StoredDefinition paused = setPause(name, true);
    var response = PauseDefinitionResponse.newBuilder().setDefinition(toResponse(paused));
    StoredDefinitions.holding(paused)
        .flatMap(generation -> StoredDefinitions.spec(name, generation))
        .map(spec -> DefinitionAccess.kindOf(name).pauseWarnings(spec))
        .ifPresent(response::addAllWarnings);
    return response.build();
  }

  private ResumeDefinitionResponse resumeDefinition(ResumeDefinitionRequest request) {
    StoredDefinition resumed =
        setPause(new DefinitionName(request.getKind(), request.getName()), false);
    return ResumeDefinitionResponse.newBuilder().setDefinition(toResponse(resumed)).build();
  }

  private StoredDefinition setPause(DefinitionName name, boolean paused) {
    // Its error suggests a similar name.
    find(name);
    stored.setPause(name, paused, access().author());
    return find(name);
  }

  private DefinitionAccess access() {
    return new DefinitionAccess(Caller.current(), clusterName.get());
  }

  private static Generation numbered(DefinitionName name, StoredDefinition found, int number) {
    return found.getGenerationsList().stream()
        .filter(generation -> generation.getNumber() == number)
        .findFirst()
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.GENERATION_NOT_KEPT,
                    "generation %s of %s is no longer kept; apply its definition again"
                        .formatted(Integer.toUnsignedString(number), name)));
  }

  /** Of the generations that are kept, the one that left its names last. */
  private static Generation previous(DefinitionName name, StoredDefinition found) {
    return found.getGenerationsList().stream()
        .filter(generation -> generation.getState() == GenerationState.KEPT)
        .max(Comparator.comparingLong(Generation::getKeptUntilMs))
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.GENERATION_NOT_KEPT,
                    name
                        + " cannot be rolled back, because no earlier generation is kept; apply the"
                        + " earlier version of the definition again"));
  }

  private StoredDefinition find(DefinitionName name) {
    return stored
        .find(name)
        .orElseThrow(
            () ->
                new ByssusException(
                    ErrorCode.DEFINITION_NOT_FOUND,
                    "there is no "
                        + name
                        + access()
                            .suggestion(
                                name, new DefinitionGraph(stored.all()).names(), any -> true)
                            .map(question -> "; " + question)
                            .orElse("")));
  }

  private Definition toResponse(StoredDefinition definition) {
    return access().shown(DefinitionResponses.of(definition));
  }
}
