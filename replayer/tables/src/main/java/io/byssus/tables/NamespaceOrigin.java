package io.byssus.tables;

import io.byssus.definitions.Needs;
import io.byssus.model.Permission;
import io.byssus.proto.access.v1.Level;
import io.byssus.runtime.config.Section;
import java.util.List;

/** A namespace of this cluster, captured as the table {@code namespace.NAME}. */
public record NamespaceOrigin(String name) implements Origin {
  /** Reads the key {@code namespace} of a spec. */
  static NamespaceOrigin read(Section spec) {
    return new NamespaceOrigin(
        spec.string("namespace").about("a namespace that has a change retention").orElse(""));
  }

  @Override
  public Needs needs() {
    return new Needs().add(Permission.namespace(Level.READ, name));
  }

  @Override
  public List<String> tables() {
    return List.of("namespace." + name);
  }
}
