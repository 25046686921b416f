package io.byssus.controlplane.leader;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Summarises one problem per shard in a text of bounded length. */
public final class ShardProblems {
  private static final int MAX_PROBLEMS = 3;
  private static final int MAX_SHARDS = 8;

  private ShardProblems() {}

  /** Groups the shards by their problem. */
  public static String text(Map<Integer, String> problems) {
    Map<String, List<Integer>> shards = new LinkedHashMap<>();
    new TreeMap<>(problems)
        .forEach(
            (shard, problem) ->
                shards.computeIfAbsent(problem, key -> new ArrayList<>()).add(shard));
    String named =
        shards.entrySet().stream()
            .limit(MAX_PROBLEMS)
            .map(each -> names(each.getValue()) + ": " + each.getKey())
            .collect(Collectors.joining(". "));
    int others = shards.values().stream().skip(MAX_PROBLEMS).mapToInt(List::size).sum();
    return others == 0 ? named : named + ". Other affected shards: " + others;
  }

  /** Names some shards, such as "shards 1, 2 and 30 more". */
  public static String names(List<Integer> shards) {
    return (shards.size() == 1 ? "shard " : "shards ")
        + shards.stream().limit(MAX_SHARDS).map(String::valueOf).collect(Collectors.joining(", "))
        + (shards.size() > MAX_SHARDS ? " and " + (shards.size() - MAX_SHARDS) + " more" : "");
  }
}
