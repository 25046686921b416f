package io.byssus.controlplane.state;

import io.byssus.model.NamespaceNames;
import io.byssus.proto.internal.v1.DefinitionText;
import io.byssus.proto.internal.v1.Reconnection;
import io.byssus.proto.internal.v1.ServeGenerationCommand;
import io.byssus.proto.internal.v1.StoreDefinitionsCommand;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/** The limits on definitions; what they mean was checked by the dispatcher. */
final class DefinitionChecks {
  static final int MAX_AT_ONCE = 100;
  static final int MAX_YAML_BYTES = 256 * 1024;
  static final int MAX_YAML_BYTES_AT_ONCE = 1024 * 1024;
  static final int MAX_INPUTS = 100;
  static final int MAX_SERVED_NAMES = 1_000;

  private static final Pattern KIND = Pattern.compile("[A-Za-z][A-Za-z0-9]{0,61}");
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,61}");

  private DefinitionChecks() {}

  static void check(StoreDefinitionsCommand command) {
    RequestChecks checks = new RequestChecks();
    checks.range("definitions", command.getDefinitionsCount(), 1, MAX_AT_ONCE);
    Set<DefinitionKey> seen = new HashSet<>();
    long bytes = 0;
    for (int i = 0; i < command.getDefinitionsCount(); i++) {
      DefinitionText text = command.getDefinitions(i);
      String field = "definitions[" + i + "]";
      DefinitionKey key = new DefinitionKey(text.getKind(), text.getName());
      checks.require(
          KIND.matcher(text.getKind()).matches(),
          field + ".kind",
          "must be 1 to 62 letters and digits, starting with a letter");
      checks.require(
          NAME.matcher(text.getName()).matches(),
          field + ".name",
          "must be 1 to 62 characters of a-z, 0-9, '.', '_' and '-', starting with a"
              + " letter or digit");
      checks.require(seen.add(key), field, "names " + key + " a second time");
      int yaml = text.getYaml().getBytes(StandardCharsets.UTF_8).length;
      checks.range(field + ".yaml bytes", yaml, 1, MAX_YAML_BYTES);
      bytes += yaml;
      checks.range(
          field + ".reconnections",
          text.getReconnectionsCount(),
          0,
          DefinitionDraft.MAX_GENERATIONS);
      for (Reconnection change : text.getReconnectionsList()) {
        checks.range(
            field + ".reconnections.yaml bytes", change.getYamlBytes().size(), 1, MAX_YAML_BYTES);
      }
      checks.range(field + ".inputs", text.getInputsCount(), 0, MAX_INPUTS);
      checks.require(
          text.getInputsList().stream().map(DefinitionKey::of).distinct().count()
              == text.getInputsCount(),
          field + ".inputs",
          "must not name a definition twice");
    }
    checks.require(
        bytes <= MAX_YAML_BYTES_AT_ONCE,
        "definitions",
        "in this request contain "
            + bytes
            + " bytes of YAML; the limit is "
            + MAX_YAML_BYTES_AT_ONCE);
    checks.done();
  }

  static void check(ServeGenerationCommand command) {
    RequestChecks checks = new RequestChecks();
    checks.range("namespaces", command.getNamespacesCount(), 0, MAX_SERVED_NAMES);
    command
        .getNamespacesMap()
        .forEach(
            (name, namespace) -> {
              NamespaceNames.problem(name)
                  .ifPresent(problem -> checks.require(false, "namespaces name", problem));
              NamespaceNames.problem(namespace)
                  .ifPresent(problem -> checks.require(false, "namespaces[" + name + "]", problem));
            });
    checks.done();
  }
}
