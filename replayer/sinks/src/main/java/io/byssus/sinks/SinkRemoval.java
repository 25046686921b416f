package io.byssus.sinks;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.replayer.streams.StreamsRemoval;
import java.util.List;

/** Removes what a generation of a sink has left: namespaces, the group, the dead letters. */
final class SinkRemoval {
  private SinkRemoval() {}

  /** May be called again, and by several at once. */
  static void remove(SinkNames names, ReplayerContext context) {
    List<String> namespaces =
        context.client().admin().listNamespaces().stream()
            .map(namespace -> namespace.settings().name())
            .filter(name -> name.startsWith(names.namespacePrefix()))
            .toList();
    StreamsRemoval.remove(context, names.group(), List.of(names.group()), namespaces);
  }
}
