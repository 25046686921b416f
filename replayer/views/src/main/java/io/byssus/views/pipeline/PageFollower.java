package io.byssus.views.pipeline;

import io.byssus.keys.RowKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Notifies the documents of rows that many others refer to, a page at a time.
 *
 * <p>Each such row has a <em>walk</em> through its references. Walks take turns, so a short one
 * never waits for the end of a long one. Every other step belongs to the oldest walk alone, so a
 * long one ends however many short ones come. A row that changes during its walk gets one more walk
 * afterwards, however often it changes: the documents already passed may show its earlier state.
 *
 * <p>Nothing here is durable: a page's offset is committed when its walk has ended. {@link #add} is
 * thread-safe, {@link #step} is for one thread.
 */
public final class PageFollower {
  private static final int MOST_PAGES_IN_STEP = 100;

  private final ViewPlan plan;
  private final RowStore store;
  private final Notifications notifications;
  private final int pageSize;

  /** By the first page of their rows, in the order of their turns. Guarded by this. */
  private final Map<ReferencePage, Walk> walks = new LinkedHashMap<>();

  /** The walks that have begun, the oldest first. Guarded by this. */
  private final Set<Walk> begun = new LinkedHashSet<>();

  private boolean oldestsTurn;

  private static final class Walk {
    private final ReferencePage row;

    /** A stack: rows nearer to the root come first, which keeps it small. */
    private final Deque<ReferencePage> left = new ArrayDeque<>();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Follows this one; null: the row has not changed since it began. */
    private Walk next;

    Walk(ReferencePage start) {
      this.row = start.first();
      left.push(start);
    }
  }

  private record Turn(Walk walk, ReferencePage page) {}

  /**
   * A follower.
   *
   * @param pageSize how many of the rows that refer to one are followed at a time
   */
  public PageFollower(ViewPlan plan, RowStore store, Notifications notifications, int pageSize) {
    this.plan = plan;
    this.store = store;
    this.notifications = notifications;
    this.pageSize = pageSize;
  }

  /** Completes once every document from this page on was notified after this call. */
  public synchronized CompletableFuture<Void> add(ReferencePage page) {
    Walk walk = walks.computeIfAbsent(page.first(), row -> new Walk(page));
    if (begun.contains(walk)) {
      if (walk.next == null) {
        walk.next = new Walk(page);
      }
      walk = walk.next;
    }
    if (!page.equals(walk.left.peek())) {
      // Two changes left off at different references; the first page covers both.
      walk.left.clear();
      walk.left.push(page.first());
    }
    notifyAll();
    return walk.ended;
  }

  synchronized boolean hasWork() {
    return !walks.isEmpty();
  }

  /** Waits until there is a page to follow. */
  public synchronized void awaitWork() throws InterruptedException {
    while (!hasWork()) {
      wait();
    }
  }

  /**
   * Follows the pages whose turn it is. If it throws, a later step follows them again.
   *
   * @return how many documents it has notified
   */
  public int step() {
    List<Turn> turns = turns();
    DocumentSearch search = new DocumentSearch(plan, store, pageSize);
    turns.forEach(turn -> search.add(turn.page));
    Set<RowKey> documents = search.run().documents();
    notifications.send(new Affected(documents, List.of()));
    advance(turns, search).forEach(walk -> walk.ended.complete(null));
    return documents.size();
  }

  private synchronized List<Turn> turns() {
    List<Turn> turns = new ArrayList<>();
    oldestsTurn = !oldestsTurn && !begun.isEmpty();
    List<Walk> due =
        oldestsTurn
            ? List.of(begun.iterator().next())
            : walks.values().stream().limit(MOST_PAGES_IN_STEP).toList();
    for (Walk walk : due) {
      begun.add(walk);
      walk.left.stream()
          .limit(MOST_PAGES_IN_STEP / due.size())
          .forEach(page -> turns.add(new Turn(walk, page)));
    }
    return turns;
  }

  /** Returns the walks that have ended. */
  private synchronized List<Walk> advance(List<Turn> turns, DocumentSearch search) {
    turns.forEach(turn -> turn.walk.left.pop());
    for (int i = turns.size() - 1; i >= 0; i--) {
      Turn turn = turns.get(i);
      search.leftOf(turn.page).forEach(turn.walk.left::push);
    }
    List<Walk> ended = new ArrayList<>();
    for (Walk walk : turns.stream().map(Turn::walk).distinct().toList()) {
      walks.remove(walk.row);
      if (!walk.left.isEmpty()) {
        walks.put(walk.row, walk);
        continue;
      }
      ended.add(walk);
      begun.remove(walk);
      if (walk.next != null) {
        walks.put(walk.row, walk.next);
      }
    }
    return ended;
  }
}
