package io.byssus.definitions.family;

import io.byssus.definitions.DefinitionName;
import io.byssus.proto.definitions.v1.TrialKey;
import java.util.List;
import java.util.Map;

/**
 * A definition that is checked or tried, but not stored.
 *
 * @param generation has the number 0, and the running generations of its inputs
 * @param checkOnly whether only its tables are checked, and no row is read
 * @param newInputs for a check: the specs of inputs that are applied together with it
 * @param keys of the results to compute; empty for the first few
 */
public record TrialTask(
    RunnableGeneration generation,
    String yaml,
    boolean checkOnly,
    Map<DefinitionName, Object> newInputs,
    List<TrialKey> keys) {}
