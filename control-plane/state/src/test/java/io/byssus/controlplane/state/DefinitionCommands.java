package io.byssus.controlplane.state;

import io.byssus.proto.definitions.v1.GenerationInput;
import io.byssus.proto.internal.v1.ControlCommand;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.ForgetGenerationCommand;
import io.byssus.proto.internal.v1.RaiseFormatCommand;
import io.byssus.proto.internal.v1.RemoveDefinitionCommand;
import io.byssus.proto.internal.v1.RetireGenerationCommand;
import io.byssus.proto.internal.v1.RevertDefinitionCommand;
import io.byssus.proto.internal.v1.ServeGenerationCommand;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import java.util.List;
import java.util.Map;

/** Commands about definitions, for tests. */
final class DefinitionCommands {
  static final long KEEP_MS = 1_000;

  private DefinitionCommands() {}

  private static ControlCommand at(long nowMs, ControlCommand.Builder command) {
    return ControlPlaneStateMachine.sealed(command.setNowMs(nowMs).build());
  }

  static ControlCommand raise() {
    return raise(2);
  }

  static ControlCommand raise(int format) {
    return at(
        1,
        ControlCommand.newBuilder()
            .setRaiseFormat(RaiseFormatCommand.newBuilder().setFormat(format)));
  }

  /** A definition that reads from others, each written "Kind name". */
  static DefinitionText text(String kind, String name, String yaml, String... inputs) {
    DefinitionText.Builder text =
        DefinitionText.newBuilder().setKind(kind).setName(name).setYaml(yaml);
    for (String input : inputs) {
      String[] words = input.split(" ");
      text.addInputs(GenerationInput.newBuilder().setKind(words[0]).setName(words[1]));
    }
    return text.build();
  }

  static ControlCommand store(long nowMs, DefinitionText... texts) {
    return at(
        nowMs,
        ControlCommand.newBuilder()
            .setStoreDefinitions(
                StoreDefinitionsCommand.newBuilder()
                    .addAllDefinitions(List.of(texts))
                    .setKeepMs(KEEP_MS)));
  }

  static ControlCommand remove(long nowMs, String kind, String name) {
    return at(
        nowMs,
        ControlCommand.newBuilder()
            .setRemoveDefinition(RemoveDefinitionCommand.newBuilder().setKind(kind).setName(name)));
  }

  static ControlCommand revert(long nowMs, String kind, String name, int generation) {
    return at(
        nowMs,
        ControlCommand.newBuilder()
            .setRevertDefinition(
                RevertDefinitionCommand.newBuilder()
                    .setKind(kind)
                    .setName(name)
                    .setGeneration(generation)
                    .setKeepMs(KEEP_MS)));
  }

  static ControlCommand serve(long nowMs, int generation, Map<String, String> namespaces) {
    return at(
        nowMs,
        ControlCommand.newBuilder()
            .setServeGeneration(
                ServeGenerationCommand.newBuilder()
                    .setGeneration(generation)
                    .putAllNamespaces(namespaces)
                    .setKeepMs(KEEP_MS)));
  }

  static ControlCommand retire(long nowMs, int generation) {
    return at(
        nowMs,
        ControlCommand.newBuilder()
            .setRetireGeneration(RetireGenerationCommand.newBuilder().setGeneration(generation)));
  }

  static ControlCommand forget(long nowMs, int generation) {
    return at(
        nowMs,
        ControlCommand.newBuilder()
            .setForgetGeneration(ForgetGenerationCommand.newBuilder().setGeneration(generation)));
  }
}
