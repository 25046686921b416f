package io.byssus.tables.flow;

import io.byssus.definitions.DefinitionName;
import io.byssus.definitions.family.Family;
import io.byssus.tables.TableGeneration;

/** A family with definitions that read tables, or whose results are tables. */
public interface TableFamily extends Family {
  /** Whether one of the family's definitions has a {@link #flow}, and so has measured results. */
  default boolean hasFlow(DefinitionName definition) {
    return true;
  }

  /**
   * The flow through a generation that has started, and is not a change source. {@link TableFlow}
   * adds the flows of its inputs. Runs in replayers and in dispatchers, and may block.
   */
  GenerationFlow flow(TableGeneration generation, FlowContext context);

  /**
   * The part of that flow on which one namespace depends.
   *
   * @param namespace the namespace's own name, not the one under which it is served
   */
  default GenerationFlow flow(TableGeneration generation, String namespace, FlowContext context) {
    return flow(generation, context);
  }
}
