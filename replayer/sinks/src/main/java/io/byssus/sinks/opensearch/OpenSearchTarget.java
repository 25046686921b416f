package io.byssus.sinks.opensearch;

import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChange;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.TableName;
import io.byssus.model.XxHash64;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps an index of OpenSearch for each table, which it creates. An index belongs to one generation
 * of the sink, and its name ends with that generation's number and tag. People read an alias, which
 * leads to the index of the generation that serves.
 */
final class OpenSearchTarget implements SinkTarget {
  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final String PREFIX = "byssus-";
  private static final String OWNER = "table_";

  private final OpenSearchServer server;
  private final Supplier<Ownership> ownership;
  private final String suffix;

  /** The prefix of the aliases through which this generation writes. */
  private final String writes;

  private final DeleteRetention retention;
  private final boolean derived;
  private final Function<TableName, String> aliases;
  private final Map<TableName, CompletableFuture<SearchIndex>> indexes = new ConcurrentHashMap<>();
  private final ScheduledExecutorService threads = Threads.scheduler("sink-search", THREADS);
  private long nextLook = System.nanoTime();
  private volatile String problem = "";

  /**
   * @param aliases under which each table is served
   * @param derived whether the tables consist of results
   */
  OpenSearchTarget(
      OpenSearchServer server,
      int generation,
      Supplier<Ownership> ownership,
      DeleteRetention retention,
      Function<TableName, String> aliases,
      boolean derived) {
    this.server = server;
    this.ownership = ownership;
    Ownership now = ownership.get();
    String tag = now.tag(generation).isEmpty() ? "" : "-" + now.tag(generation);
    String number = "-" + Integer.toUnsignedString(generation);
    this.suffix = number + tag;
    this.writes = PREFIX + now.creatorName(generation) + tag + number + "-";
    this.retention = retention;
    this.aliases = aliases;
    this.derived = derived;
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return index(from).thenCompose(index -> index.write(changes.latest()));
  }

  @Override
  public CompletableFuture<Void> discard(TablePartition from, List<RowChange> rejected) {
    return index(from).thenCompose(index -> index.delete(rejected));
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return index(from).thenAcceptAsync(index -> index.sweep(from, sweep), threads);
  }

  private CompletableFuture<SearchIndex> index(TablePartition from) {
    CompletableFuture<SearchIndex> known = indexes.get(from.table());
    if (known != null && known.isCompletedExceptionally()) {
      indexes.remove(from.table(), known);
    }
    return indexes.computeIfAbsent(
        from.table(), table -> CompletableFuture.supplyAsync(() -> open(from), threads));
  }

  private SearchIndex open(TablePartition from) {
    String name = name(aliases.apply(from.table()));
    String alias = writes + aliases.apply(from.table());
    SearchIndex index = new SearchIndex(server, name, alias, derived);
    if (!from.begun()) {
      Map<String, Object> wanted =
          Map.of(
              "settings", retention.settings(),
              "aliases", Map.of(alias, Map.of(), owner(from.table()), Map.of()));
      OpenSearchServer.Answer created = server.ask("PUT", "/" + name, wanted, 400);
      if (created.status() == 400 && !exists(created)) {
        throw new IllegalStateException(
            "OpenSearch failed to create the index "
                + name
                + ": "
                + OpenSearchServer.reason(created.body().get("error")));
      }
    }
    retention.check(server, name);
    checkOwner(from.table(), name);
    return index;
  }

  /** The alias that marks an index as a table's. No served name contains an underscore. */
  private String owner(TableName table) {
    byte[] exact = (table.database() + "\0" + table.table()).getBytes(StandardCharsets.UTF_8);
    return writes + OWNER + Long.toHexString(XxHash64.hash(exact, 0));
  }

  /**
   * Tables with the same served name would overwrite and sweep each other's documents. Indexes that
   * release 262c6f7 created have no mark.
   */
  private void checkOwner(TableName table, String name) {
    Map<?, ?> index =
        (Map<?, ?>) server.ask("GET", "/" + name + "/_alias", Map.of()).body().get(name);
    for (Object alias : ((Map<?, ?>) index.get("aliases")).keySet()) {
      if (alias.toString().startsWith(writes + OWNER) && !alias.equals(owner(table))) {
        throw new IllegalStateException(
            ("index %s holds a table other than %s, because both tables map to the same index name;"
                    + " add {database} to openSearch.index, or use separate sinks")
                .formatted(name, table));
      }
    }
  }

  /** By this process earlier, or by another replayer. */
  private static boolean exists(OpenSearchServer.Answer created) {
    return created.body().get("error") instanceof Map<?, ?> error
        && "resource_already_exists_exception".equals(error.get("type"));
  }

  /** Reads this generation's index of a table. */
  SearchCopy copy(TableName table) {
    return new SearchCopy(server, name(aliases.apply(table)));
  }

  private String name(String alias) {
    return alias + suffix;
  }

  /** Returns an index that a sink of another cluster writes on this server. */
  Optional<String> indexOfAnotherCluster() {
    String own = "-" + ownership.get().tag();
    return indexes(PREFIX).stream().filter(index -> !index.endsWith(own)).sorted().findFirst();
  }

  /** The pattern matches the aliases, and any index that a deletion has created in place of one. */
  private Set<String> indexes(String aliasPrefix) {
    OpenSearchServer.Answer found =
        server.ask("GET", "/" + aliasPrefix + "*/_settings?expand_wildcards=all", Map.of(), 404);
    return found.found() ? found.body().keySet() : Set.of();
  }

  @Override
  public synchronized String serve(Set<TableName> tables) {
    if (System.nanoTime() - nextLook >= 0) {
      // Again and again: a replayer that knows an earlier state may have led them elsewhere.
      nextLook = System.nanoTime() + LOOK_NANOS;
      threads.execute(() -> look(Set.copyOf(tables)));
    }
    return problem;
  }

  private void look(Set<TableName> tables) {
    try {
      tables.stream().map(aliases).forEach(this::lead);
      tables.forEach(table -> retention.shorten(server, name(aliases.apply(table))));
      problem = "";
    } catch (RuntimeException e) {
      problem = String.valueOf((e.getCause() == null ? e : e.getCause()).getMessage());
    }
  }

  private void lead(String alias) {
    OpenSearchServer.Answer found = server.ask("GET", "/_alias/" + alias, Map.of(), 404);
    Set<String> led = found.found() ? new TreeSet<>(found.body().keySet()) : Set.of();
    if (led.equals(Set.of(name(alias)))) {
      return;
    }
    List<Object> actions = new ArrayList<>();
    for (String index : led) {
      Matcher parts =
          Pattern.compile(Pattern.quote(alias) + "-([0-9]{1,9})(?:-(" + Ownership.TAG + "))?")
              .matcher(index);
      if (!parts.matches()) {
        throw new IllegalStateException(
            "the alias "
                + alias
                + " points to the index "
                + index
                + ", which does not belong to this sink: remove the alias, or set another name"
                + " in the sink");
      }
      String tag = Objects.requireNonNullElse(parts.group(2), "");
      Ownership now = ownership.get();
      if (!now.owns(Integer.parseInt(parts.group(1)), tag)) {
        // The removal of a frozen, untagged generation keeps its index, and so its alias.
        String problem =
            tag.isEmpty() && now.lineage().mayAdopt()
                ? ("remains from a deleted sink or belongs to another cluster; if no cluster writes"
                        + " to it, send DELETE /%s to OpenSearch, and the sink takes the alias;"
                        + " otherwise set another name in the sink")
                    .formatted(index)
                : "belongs to another cluster; set another name in the sink, or remove the alias if"
                    + " that cluster no longer exists";
        throw new IllegalStateException(
            "the alias %s points to the index %s, which %s".formatted(alias, index, problem));
      }
      actions.add(Map.of("remove", Map.of("index", index, "alias", alias)));
    }
    actions.add(Map.of("add", Map.of("index", name(alias), "alias", alias)));
    server.ask("POST", "/_aliases", Map.of("actions", actions));
  }

  /** Deletes what this generation has written. */
  void remove() {
    indexes(writes).forEach(index -> server.ask("DELETE", "/" + index, Map.of(), 404));
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
