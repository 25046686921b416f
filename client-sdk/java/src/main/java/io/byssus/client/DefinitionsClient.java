package io.byssus.client;

import io.byssus.client.calls.Durations;
import io.byssus.client.definitions.AppliedDefinition;
import io.byssus.client.definitions.DefinitionDescription;
import io.byssus.client.definitions.GenerationDescription;
import io.byssus.client.definitions.GenerationState;
import io.byssus.client.definitions.PausedDefinition;
import io.byssus.client.definitions.Trial;
import io.byssus.client.internal.admin.AdminChange;
import io.byssus.client.internal.admin.DefinitionCodec;
import io.byssus.clustermap.Pages;
import io.byssus.model.ErrorCode;
import io.byssus.proto.definitions.v1.ApplyDefinitionsRequest;
import io.byssus.proto.definitions.v1.DefinitionServiceGrpc;
import io.byssus.proto.definitions.v1.DeleteDefinitionRequest;
import io.byssus.proto.definitions.v1.DeleteDefinitionResponse;
import io.byssus.proto.definitions.v1.GetDefinitionRequest;
import io.byssus.proto.definitions.v1.ListDefinitionsRequest;
import io.byssus.proto.definitions.v1.PauseDefinitionRequest;
import io.byssus.proto.definitions.v1.RebuildDefinitionRequest;
import io.byssus.proto.definitions.v1.ResumeDefinitionRequest;
import io.byssus.proto.definitions.v1.RollbackDefinitionRequest;
import io.byssus.proto.definitions.v1.TryDefinitionRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Definitions: what the cluster derives from other systems' data and keeps up to date, declared in
 * YAML. Replayers run them.
 *
 * <p>Every method waits, at most for the deadline, and throws:
 *
 * <ul>
 *   <li>{@link RefusedException} with code {@code DEFINITION_NOT_FOUND} where there is none of a
 *       name, and with {@code FORMAT_NOT_RAISED} where the cluster's upgrade is not finished;
 *   <li>{@link UnavailableException} where no dispatcher or no leader of the control plane could be
 *       reached, and {@link DeadlineExceededException} where it did not answer in time. A change
 *       may then have been made: ask for it again, which is harmless.
 * </ul>
 */
public final class DefinitionsClient {
  private final ByssusClient client;
  private final Duration deadline;

  DefinitionsClient(ByssusClient client, Duration deadline) {
    this.client = client;
    this.deadline = deadline;
  }

  /** The same with another deadline, which must be positive. */
  public DefinitionsClient withDeadline(Duration newDeadline) {
    return new DefinitionsClient(client, Durations.requirePositive(newDeadline));
  }

  /**
   * Applies every definition of a text, or none where any has a problem. A changed definition is
   * rebuilt, and the current generation serves until the new one is ready. A change of only the
   * connection settings is made {@link AppliedDefinition#inPlace in place}.
   *
   * @param yaml one or more documents, of at most 1 MiB together
   * @return what became of each document, in their order
   * @throws InvalidRequestException with all problems; {@link
   *     io.byssus.client.definitions.DefinitionProblem#of} gives their lines
   */
  public List<AppliedDefinition> apply(String yaml) {
    return apply(yaml, false);
  }

  /**
   * Returns what {@link #apply} would do, and changes nothing.
   *
   * @throws InvalidRequestException as {@link #apply}
   */
  public List<AppliedDefinition> validate(String yaml) {
    return apply(yaml, true);
  }

  /**
   * Computes results of a definition from the current rows of its inputs, which must be running.
   * Nothing is created. It needs the permissions of {@link #apply}.
   *
   * @param name selects a definition of the text; may be empty if only one can be tried
   * @param keys at most 20; without keys, the first three results are computed
   * @throws InvalidRequestException as {@link #apply}, and if the definition does not fit its
   *     tables
   */
  public Trial trial(String yaml, String name, List<Key> keys) {
    var request = TryDefinitionRequest.newBuilder().setYaml(yaml).setName(name);
    keys.forEach(
        key ->
            request
                .addKeysBuilder()
                .setPartitionKey(key.partitionKeyUtf8())
                .setSortKey(key.sortKeyUtf8()));
    return DefinitionCodec.trial(
        call(DefinitionServiceGrpc.getTryDefinitionMethod(), request.build()));
  }

  private List<AppliedDefinition> apply(String yaml, boolean validateOnly) {
    return call(
            DefinitionServiceGrpc.getApplyDefinitionsMethod(),
            ApplyDefinitionsRequest.newBuilder()
                .setYaml(yaml)
                .setValidateOnly(validateOnly)
                .build())
        .getAppliedList()
        .stream()
        .map(DefinitionCodec::applied)
        .toList();
  }

  /** A definition, with its generations and what replayers report of them. */
  public DefinitionDescription get(String kind, String name) {
    return DefinitionCodec.definition(
        call(
                DefinitionServiceGrpc.getGetDefinitionMethod(),
                GetDefinitionRequest.newBuilder().setKind(kind).setName(name).build())
            .getDefinition());
  }

  /** All definitions, by kind and name, without reports. */
  public List<DefinitionDescription> list() {
    return list("");
  }

  /** The definitions of a kind, by name, without reports. */
  public List<DefinitionDescription> list(String kind) {
    return Pages.items(
        ListDefinitionsRequest.newBuilder().setKind(kind).build(),
        request -> call(DefinitionServiceGrpc.getListDefinitionsMethod(), request),
        page -> page.getDefinitionsList().stream().map(DefinitionCodec::definition).toList());
  }

  /**
   * Deletes a definition and all that was built for it. Its names lead nowhere at once.
   *
   * @throws RefusedException with code {@code DEFINITION_IN_USE} where others read from it, naming
   *     them
   */
  public void delete(String kind, String name) {
    AdminChange change = client.change(deadline);
    change.make(
        DefinitionServiceGrpc.getDeleteDefinitionMethod(),
        DeleteDefinitionRequest.newBuilder().setKind(kind).setName(name).build(),
        answer -> answer,
        ErrorCode.DEFINITION_NOT_FOUND,
        // An earlier attempt got no answer, and there is none any more.
        () -> Optional.of(DeleteDefinitionResponse.getDefaultInstance()));
  }

  /**
   * Points a definition's names back to the generation that served before.
   *
   * @return the definition after it
   * @throws RefusedException with code {@code GENERATION_NOT_KEPT} where there is none any more
   */
  public DefinitionDescription rollback(String kind, String name) {
    int previous =
        get(kind, name).generations().stream()
            .filter(each -> each.state() == GenerationState.KEPT)
            .max(Comparator.comparing(each -> each.keptUntil().orElse(Instant.EPOCH)))
            .map(GenerationDescription::number)
            .orElse(0);
    return rollback(kind, name, previous);
  }

  /**
   * Points a definition's names back to an earlier generation. Where they lead there already,
   * nothing changes.
   *
   * @param generation its number
   * @return the definition after it
   * @throws RefusedException with code {@code GENERATION_NOT_KEPT} where it is not kept any more
   */
  public DefinitionDescription rollback(String kind, String name, int generation) {
    return DefinitionCodec.definition(
        call(
                DefinitionServiceGrpc.getRollbackDefinitionMethod(),
                RollbackDefinitionRequest.newBuilder()
                    .setKind(kind)
                    .setName(name)
                    .setGeneration(generation)
                    .build())
            .getDefinition());
  }

  /**
   * Builds a new generation of an unchanged definition, and of those that read it. A running build
   * starts again. The current generation serves until the new one is ready.
   */
  public DefinitionDescription rebuild(String kind, String name) {
    var request = RebuildDefinitionRequest.newBuilder().setKind(kind).setName(name).build();
    return DefinitionCodec.definition(
        call(DefinitionServiceGrpc.getRebuildDefinitionMethod(), request).getDefinition());
  }

  /**
   * Stops all generations of a definition until {@link #resume}. Its results stay readable, and it
   * keeps its positions. Replayers stop within a few seconds; the call does not wait for that.
   */
  public PausedDefinition pause(String kind, String name) {
    var request = PauseDefinitionRequest.newBuilder().setKind(kind).setName(name).build();
    var response = call(DefinitionServiceGrpc.getPauseDefinitionMethod(), request);
    return new PausedDefinition(
        DefinitionCodec.definition(response.getDefinition()), response.getWarningsList());
  }

  /** Lets a paused definition continue from its positions. */
  public DefinitionDescription resume(String kind, String name) {
    var request = ResumeDefinitionRequest.newBuilder().setKind(kind).setName(name).build();
    return DefinitionCodec.definition(
        call(DefinitionServiceGrpc.getResumeDefinitionMethod(), request).getDefinition());
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return client.call(deadline, method, request);
  }
}
