package io.byssus.sinks.redis;

import com.google.common.base.Throwables;
import io.byssus.clustermap.Threads;
import io.byssus.definitions.family.Ownership;
import io.byssus.engine.feed.RefusedRow;
import io.byssus.engine.feed.RowChanges;
import io.byssus.engine.feed.SinkTarget;
import io.byssus.engine.feed.Sweep;
import io.byssus.engine.feed.TablePartition;
import io.byssus.keys.KeyExpression;
import io.byssus.keys.TableName;
import io.byssus.sinks.SinkNames;
import io.byssus.sinks.TableHistory;
import io.byssus.sinks.redis.RedisKeys.RowSet;
import io.byssus.sinks.redis.RedisTerms.Term;
import io.byssus.sinks.redis.RedisWriter.TermEndedException;
import io.byssus.tables.types.FieldUses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import redis.clients.jedis.exceptions.JedisAccessControlException;

/**
 * Keeps the rows of a sink's serving generation in Redis. All generations share the keys, so only
 * the one that holds the {@linkplain RedisTerms term} writes, and the others skip their records. A
 * generation that begins a term rewrites its rows, and then deletes those of earlier terms.
 * Decision 0071 has the reasons.
 *
 * <p>A generation from before cluster format 4 may also run on replayers that ignore terms. It
 * therefore writes without one, until a later generation of its sink has begun the first.
 */
final class RedisRows implements SinkTarget {
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final RedisServer redis;
  private final SinkNames names;
  private final Set<String> columns;
  private final Supplier<Ownership> ownership;
  private final Supplier<RedisRole> role;
  private final TableHistory history;
  private final RedisTerms terms;
  private final RedisWriter termless;
  private final RedisRestarts restarts;
  private final ScheduledExecutorService threads = Threads.scheduler("sink-redis", THREADS);
  private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
  private long nextCheck = System.nanoTime();
  private volatile String problem = "";
  private volatile boolean rewriting;
  private volatile boolean scanDenied;
  private volatile boolean usesTerms;
  private volatile boolean claimTried;

  /** The writer that Redis last accepted. Redis checks each of its calls. */
  private volatile Optional<RedisWriter> writer = Optional.empty();

  /** Without terms: the sets of frozen generations that are yet to be swept; null until listed. */
  private List<RowSet> abandoned;

  /**
   * Does not connect yet.
   *
   * @param source the generation to which the topics belong
   * @param role asks the control plane
   * @param snapshots requests snapshots of the tables; empty if they are derived
   */
  RedisRows(
      RedisServer redis,
      KeyExpression name,
      SinkNames names,
      int source,
      Supplier<Ownership> ownership,
      Supplier<RedisRole> role,
      TableHistory history,
      Optional<Runnable> snapshots) {
    this.redis = redis;
    this.names = names;
    this.columns = FieldUses.keyColumns(name);
    this.ownership = ownership;
    this.role = role;
    this.history = history;
    Ownership now = ownership.get();
    usesTerms = !now.tag(names.generation()).isEmpty();
    terms = new RedisTerms(redis, RedisKeys.term(names.sink(), now.tag()));
    termless = new RedisWriter(redis, terms, name, names.sink(), source, ownership, "");
    restarts =
        new RedisRestarts(
            redis,
            RedisKeys.server(names.sink(), names.generation()),
            snapshots.orElse(() -> history.all().forEach(p -> history.rewrite(p, termless))));
    // Listing them scans all keys, so it is only done while a generation is frozen.
    abandoned = hasFrozen() ? null : new ArrayList<>();
  }

  private boolean hasFrozen() {
    return ownership.get().generations().values().stream().anyMatch(Ownership.Entry::frozen);
  }

  @Override
  public CompletableFuture<List<RefusedRow>> write(TablePartition from, RowChanges changes) {
    return CompletableFuture.supplyAsync(
        () -> inTerm(open -> open.write(from, changes), List.of()), threads);
  }

  @Override
  public CompletableFuture<Void> sweep(TablePartition from, Sweep sweep) {
    return CompletableFuture.supplyAsync(
        () -> inTerm(open -> open.sweep(from, sweep), null), threads);
  }

  /**
   * Skips the call only if Redis, asked now, names no term of this generation. Its next term then
   * begins later, so that term's rewrite includes the skipped records.
   */
  private <T> T inTerm(Function<RedisWriter, CompletableFuture<T>> call, T skipped) {
    Optional<RedisWriter> known = writer;
    try {
      if (known.isPresent()) {
        return call.apply(known.get()).join();
      }
    } catch (TermEndedException e) {
      writer = Optional.empty();
    }
    return findWriter().map(found -> call.apply(found).join()).orElse(skipped);
  }

  private Optional<RedisWriter> findWriter() {
    requireNoEviction();
    Optional<Term> term = readTerm();
    if (!usesTerms) {
      restarts.register();
      writer = Optional.of(termless);
      return Optional.of(termless);
    }
    if (!claimTried) {
      term = isOwn(term) ? term : claim(term, true);
      claimTried = true;
    }
    Optional<RedisWriter> found =
        isOwn(term) ? term.map(own -> termless.inTerm(own.token())) : Optional.empty();
    writer = found;
    return found;
  }

  /** Without a writer, each later write repeats this check. */
  private void requireNoEviction() {
    try {
      RedisEviction.requireDisabled(redis);
    } catch (IllegalStateException e) {
      writer = Optional.empty();
      throw e;
    }
  }

  private Optional<Term> readTerm() {
    Optional<Term> term = terms.read();
    if (term.isPresent()) {
      usesTerms = true;
    }
    return term;
  }

  private boolean isOwn(Optional<Term> term) {
    return term.filter(one -> one.generation() == names.generation()).isPresent();
  }

  /** The term is read before the role, so that a paused process cannot end a later term. */
  private Optional<Term> claim(Optional<Term> term, boolean firstWrite) {
    RedisRole now = role.get();
    boolean complete = firstWrite && term.isEmpty() && now.unwritten() && !hasFrozen();
    return (term.isEmpty() ? now.starts() : now.displaces())
        ? terms.claim(term, names.generation(), complete)
        : terms.read();
  }

  @Override
  public synchronized String serve(Set<TableName> tables) {
    if (check.isDone() && System.nanoTime() - nextCheck >= 0) {
      nextCheck = System.nanoTime() + CHECK_NANOS;
      check = CompletableFuture.runAsync(() -> problem = check(Set.copyOf(tables)), threads);
    }
    return problem;
  }

  @Override
  public String progress() {
    if (scanDenied) {
      return "waiting to delete the rows that only earlier generations had; allow the sink's Redis"
          + " user to run SCAN";
    }
    return rewriting ? "rewriting the rows after a switch, or after Redis lost data" : "";
  }

  /** One round of {@link #serve}, which blocks. Returns what went wrong; empty if nothing. */
  String check(Set<TableName> complete) {
    try {
      requireNoEviction();
      if (usesTerms) {
        restarts.checkPromotion(() -> claim(readTerm(), false));
      }
      Optional<Term> term = readTerm();
      if (usesTerms) {
        boolean valid = isOwn(term) && terms.isIntact(term.orElseThrow());
        Optional<Term> now = valid ? term : claim(term, false);
        rewriting = isOwn(now) && !now.orElseThrow().complete();
        if (rewriting) {
          rewriting = !complete(termless.inTerm(now.orElseThrow().token()));
        }
      } else {
        restarts.check();
        sweepFrozen(complete);
      }
      return "";
    } catch (RuntimeException e) {
      return Throwables.getRootCause(e) instanceof TermEndedException
          ? ""
          : String.valueOf(e.getMessage());
    }
  }

  /** Does this process's share of completing a term; returns whether it is complete. */
  private boolean complete(RedisWriter own) {
    List<TablePartition> all = history.all();
    for (TablePartition partition : all) {
      if (history.isAssigned(partition) && !terms.has(own.token(), List.of(rewritten(partition)))) {
        history.rewrite(partition, own);
        terms.raise(own.token(), rewritten(partition), 1);
      }
    }
    if (all.isEmpty()
        || !history.isAssigned(all.get(0))
        || !terms.has(own.token(), all.stream().map(RedisRows::rewritten).toList())) {
      return false;
    }
    Optional<List<RowSet>> sets = rowSets();
    if (sets.isEmpty()) {
      return false;
    }
    sets.get().stream().filter(set -> !set.token().equals(own.token())).forEach(own::remove);
    terms.raise(own.token(), RedisTerms.COMPLETE, 1);
    return true;
  }

  /** Empty if the user may not run SCAN, which earlier releases did not need. */
  private Optional<List<RowSet>> rowSets() {
    try {
      List<RowSet> sets = RedisKeys.rowSets(redis, names.sink(), ownership.get());
      scanDenied = false;
      return Optional.of(sets);
    } catch (IllegalStateException e) {
      if (!(e.getCause() instanceof JedisAccessControlException denial)
          || !String.valueOf(denial.getMessage()).startsWith("NOPERM")) {
        throw e;
      }
      scanDenied = true;
      return Optional.empty();
    }
  }

  private static String rewritten(TablePartition partition) {
    return "rewritten:" + partition.table() + ":" + partition.partition();
  }

  /** Deletes the rows that a frozen generation wrote, and that the rebuild has not replaced. */
  private void sweepFrozen(Set<TableName> complete) {
    if (abandoned == null) {
      Optional<List<RowSet>> sets = rowSets();
      if (sets.isEmpty()) {
        return;
      }
      Ownership now = ownership.get();
      abandoned = new ArrayList<>(sets.get());
      abandoned.removeIf(
          set ->
              set.source() >= termless.source()
                  || (now.isStored(set.source(), "") && !now.isFrozen(set.source())));
    }
    for (RowSet set : List.copyOf(abandoned)) {
      if (complete.stream().anyMatch(table -> table.toString().equals(set.table()))) {
        termless.remove(set);
        abandoned.remove(set);
      }
    }
  }

  @Override
  public Set<String> namedColumns(TableName table) {
    return columns;
  }

  @Override
  public void close() {
    threads.shutdownNow();
    redis.close();
  }
}
