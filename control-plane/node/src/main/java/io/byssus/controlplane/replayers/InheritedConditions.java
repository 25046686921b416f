package io.byssus.controlplane.replayers;

import io.byssus.model.ResultConditions;
import io.byssus.proto.kv.v1.ResultCondition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Passes a condition from the generations that have it to all that read them, at any depth. For one
 * thread.
 */
final class InheritedConditions {
  private final IntFunction<ResultCondition> own;
  private final IntFunction<List<Integer>> inputs;
  private final Map<Integer, ResultCondition> found = new HashMap<>();

  private InheritedConditions(IntFunction<ResultCondition> own, IntFunction<List<Integer>> inputs) {
    this.own = own;
    this.inputs = inputs;
  }

  /** The most severe condition of each generation that has one. */
  static Map<Integer, ResultCondition> of(
      Set<Integer> generations,
      IntFunction<ResultCondition> own,
      IntFunction<List<Integer>> inputs) {
    var all = new InheritedConditions(own, inputs);
    generations.forEach(all::visit);
    all.found.values().removeIf(condition -> !ResultConditions.isSet(condition));
    return all.found;
  }

  private ResultCondition visit(int generation) {
    if (!found.containsKey(generation)) {
      found.put(generation, own.apply(generation));
      for (int input : inputs.apply(generation)) {
        ResultCondition inherited = visit(input);
        found.merge(generation, inherited, ResultConditions::worse);
      }
    }
    return found.get(generation);
  }
}
