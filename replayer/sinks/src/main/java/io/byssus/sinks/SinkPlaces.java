package io.byssus.sinks;

import io.byssus.definitions.family.ReplayerContext;
import io.byssus.definitions.family.RunnableGeneration;
import io.byssus.tables.TableName;

/** Where a generation of a sink keeps what it has carried, for those who look after it. */
public final class SinkPlaces {
  private final SinkNames names;

  /** The places of a generation. */
  public SinkPlaces(RunnableGeneration generation, ReplayerContext context) {
    names =
        new SinkNames(context.clusterName(), generation.definition().name(), generation.number());
  }

  /** The consumer group whose committed offsets say how far it is. */
  public String group() {
    return names.group();
  }

  /** The namespace that mirrors a table, where its target is namespaces. */
  public String namespace(TableName table) {
    return names.namespace(table);
  }
}
