package io.byssus.controlplane.replayers;

import io.byssus.controlplane.leader.LeaderTerm;
import io.byssus.controlplane.leader.Leadership;
import io.byssus.controlplane.state.ControlPlaneState;
import io.byssus.controlplane.state.ControlPlaneStateMachine;
import io.byssus.controlplane.state.DefinitionKey;
import io.byssus.controlplane.state.Definitions;
import io.byssus.controlplane.state.GenerationReports;
import io.byssus.model.ByssusException;
import io.byssus.proto.definitions.v1.AppliedDefinition;
import io.byssus.proto.definitions.v1.Definition;
import io.byssus.proto.definitions.v1.DefinitionChange;
import io.byssus.proto.definitions.v1.Generation;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DefinitionStoreServiceGrpc;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.ListStoredDefinitionsRequest;
import io.byssus.proto.internal.v1.ListStoredDefinitionsResponse;
import io.byssus.proto.internal.v1.RemoveDefinitionCommand;
import io.byssus.proto.internal.v1.RemoveDefinitionRequest;
import io.byssus.proto.internal.v1.RemoveDefinitionResponse;
import io.byssus.proto.internal.v1.RevertDefinitionCommand;
import io.byssus.proto.internal.v1.RevertDefinitionRequest;
import io.byssus.proto.internal.v1.RevertDefinitionResponse;
import io.byssus.proto.internal.v1.SetDefinitionPauseRequest;
import io.byssus.proto.internal.v1.SetDefinitionPauseResponse;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import io.byssus.proto.internal.v1.StoreDefinitionsRequest;
import io.byssus.proto.internal.v1.StoreDefinitionsResponse;
import io.byssus.proto.internal.v1.StoredDefinition;
import io.byssus.runtime.DefinitionResponses;
import io.byssus.runtime.Rpcs;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Keeps definitions for dispatchers and replayers. All of it is the leader's. */
public final class DefinitionStoreService implements BindableService {
  private static final int USUAL_PAGE = 1_000;

  private final Leadership leadership;
  private final Duration keep;

  /** Creates the service, which keeps a generation that no longer serves for {@code keep}. */
  public DefinitionStoreService(Leadership leadership, Duration keep) {
    this.leadership = leadership;
    this.keep = keep;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return Rpcs.of(DefinitionStoreServiceGrpc.getServiceDescriptor())
        .unary(DefinitionStoreServiceGrpc.getStoreDefinitionsMethod(), this::storeDefinitions)
        .unary(DefinitionStoreServiceGrpc.getRemoveDefinitionMethod(), this::removeDefinition)
        .unary(DefinitionStoreServiceGrpc.getRevertDefinitionMethod(), this::revertDefinition)
        .unary(DefinitionStoreServiceGrpc.getSetDefinitionPauseMethod(), this::setDefinitionPause)
        .unary(
            DefinitionStoreServiceGrpc.getListStoredDefinitionsMethod(),
            this::listStoredDefinitions)
        .build();
  }

  private StoreDefinitionsResponse storeDefinitions(StoreDefinitionsRequest request) {
    ControlPlaneState before = leadership.require();
    List<DefinitionText> texts = request.getDefinitionsList();
    ControlCommand.Builder command =
        ControlCommand.newBuilder()
            .setStoreDefinitions(
                StoreDefinitionsCommand.newBuilder()
                    .addAllDefinitions(texts)
                    .setKeepMs(keep.toMillis()));
    ControlPlaneState after =
        request.getValidateOnly()
            ? ControlPlaneStateMachine.replay(before, leadership.term().requireAccepted(command))
            : leadership.submit(command);
    StoreDefinitionsResponse.Builder response = StoreDefinitionsResponse.newBuilder();
    for (DefinitionText text : request.getDefinitionsList()) {
      DefinitionKey key = new DefinitionKey(text.getKind(), text.getName());
      Optional<Generation> old = wanted(before, key);
      Optional<Generation> next = wanted(after, key);
      boolean kept = old.map(Generation::getNumber).equals(next.map(Generation::getNumber));
      boolean inPlace = kept && !revision(old).equals(revision(next));
      response.addApplied(
          AppliedDefinition.newBuilder()
              .setDefinition(described(request.getValidateOnly() ? before : after, key))
              .setChange(old.isEmpty() ? DefinitionChange.CREATED : change(!kept || inPlace))
              .setInPlace(inPlace));
    }
    return response.build();
  }

  private static Optional<Generation> wanted(ControlPlaneState state, DefinitionKey key) {
    return state.definitions().get(key).flatMap(Definitions::wanted);
  }

  private static Optional<Integer> revision(Optional<Generation> generation) {
    return generation.map(present -> present.getConnection().getRevision());
  }

  private static DefinitionChange change(boolean changed) {
    return changed ? DefinitionChange.CHANGED : DefinitionChange.UNCHANGED;
  }

  private static Definition described(ControlPlaneState state, DefinitionKey key) {
    return state
        .definitions()
        .get(key)
        .map(LeaderStatus::withSettings)
        .map(DefinitionResponses::of)
        .orElseGet(() -> Definition.newBuilder().setKind(key.kind()).setName(key.name()).build());
  }

  private RemoveDefinitionResponse removeDefinition(RemoveDefinitionRequest request) {
    leadership.submit(
        ControlCommand.newBuilder()
            .setRemoveDefinition(
                RemoveDefinitionCommand.newBuilder()
                    .setKind(request.getKind())
                    .setName(request.getName())));
    return RemoveDefinitionResponse.getDefaultInstance();
  }

  private RevertDefinitionResponse revertDefinition(RevertDefinitionRequest request) {
    ControlPlaneState after =
        leadership.submit(
            ControlCommand.newBuilder()
                .setRevertDefinition(
                    RevertDefinitionCommand.newBuilder()
                        .setKind(request.getKind())
                        .setName(request.getName())
                        .setGeneration(request.getGeneration())
                        .setKeepMs(keep.toMillis())));
    return RevertDefinitionResponse.newBuilder()
        .setDefinition(
            after
                .definitions()
                .get(new DefinitionKey(request.getKind(), request.getName()))
                .orElseThrow())
        .build();
  }

  private SetDefinitionPauseResponse setDefinitionPause(SetDefinitionPauseRequest request) {
    leadership.submit(ControlCommand.newBuilder().setSetDefinitionPause(request));
    return SetDefinitionPauseResponse.getDefaultInstance();
  }

  private ListStoredDefinitionsResponse listStoredDefinitions(
      ListStoredDefinitionsRequest request) {
    LeaderTerm term = leadership.term();
    ControlPlaneState state = term.state();
    ReplayerWork work = term.task(ReplayerWork.class);
    GenerationReports reports = work.generations(state);
    ListPage<StoredDefinition> page =
        ListPage.of(
            state.definitions().after(last(request.getPageToken())).stream()
                .filter(d -> request.getKind().isEmpty() || d.getKind().equals(request.getKind()))
                .filter(d -> request.getName().isEmpty() || d.getName().equals(request.getName()))
                .map(d -> LeaderStatus.withSettings(LeaderStatus.withProblems(d, work)))
                .map(
                    d ->
                        request.getWithStatus()
                            ? LeaderStatus.withReports(state, d, reports, work)
                            : d)
                .iterator(),
            request.getPageSize() == 0 ? USUAL_PAGE : request.getPageSize(),
            definition -> definition.getKind() + "/" + definition.getName());
    return ListStoredDefinitionsResponse.newBuilder()
        .addAllDefinitions(page.items())
        .setNextPageToken(page.token())
        .setRevision(state.definitions().revision())
        .build();
  }

  private static DefinitionKey last(String token) {
    int slash = token.indexOf('/');
    if (slash < 0 && !token.isEmpty()) {
      throw ByssusException.invalid(
          "page_token",
          "is not a token from a definition listing; omit it to start from the beginning");
    }
    return slash < 0
        ? new DefinitionKey("", "")
        : new DefinitionKey(token.substring(0, slash), token.substring(slash + 1));
  }
}
