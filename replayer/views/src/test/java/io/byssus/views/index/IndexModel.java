package io.byssus.views.index;

import com.google.protobuf.ByteString;
import io.byssus.expressions.JsonValues;
import io.byssus.keys.RowKey;
import io.byssus.model.ByssusException;
import io.byssus.proto.kv.v1.Key;
import io.byssus.proto.kv.v1.MultiGetRequest;
import io.byssus.proto.kv.v1.MultiGetResponse;
import io.byssus.proto.kv.v1.MultiScanRequest;
import io.byssus.proto.kv.v1.MultiScanResponse;
import io.byssus.proto.views.v1.FindResponse;
import io.byssus.proto.views.v1.QueryRequest;
import io.byssus.testkit.Seed;
import io.byssus.views.pipeline.RowId;
import io.byssus.views.pipeline.RowIndexer;
import io.byssus.views.pipeline.RowIndexer.Changes;
import io.byssus.views.pipeline.RowState;
import io.byssus.views.pipeline.RowStore;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the real indexer and search under a random scheduler, one read or write at a time. Indexers
 * are killed or continue as zombies, while a reader pages through changing documents. A rule is
 * switched off by undoing its effect around the real classes.
 */
final class IndexModel {
  /** The rules of indexes, each with a seed near which the model fails without it. */
  enum Rule {
    OWED(36),
    SKIPPED_CHANGES(2),
    VERSIONED_ENTRIES(20),
    RECHECK(1),
    KEY_IN_ENTRY(0),
    TYPED_ORDER(1),
    ESCAPE(0),
    TOKEN_FROM_SCAN(2);

    final long knownSeed;

    Rule(long knownSeed) {
      this.knownSeed = knownSeed;
    }
  }

  /** An invariant does not hold. */
  static final class Wrong extends AssertionError {
    private static final long serialVersionUID = 1;

    Wrong(String what) {
      super(what);
    }
  }

  private static final List<String> NUMBERS =
      List.of("-10", "-1.5", "-1", "-1.55", "0", "9", "9.0", "10", "0.5");
  private static final List<String> TEXTS = List.of("", "a", "a\0", "a\1", "10", "9");

  /** A state of a document; a deleted one has no JSON, and a missing field is null. */
  private record Document(int id, String by, String value, String json) {
    RowKey key() {
      return new RowKey("" + id, "");
    }
  }

  private final Random random;
  private final Set<Rule> off;
  private final boolean numeric;
  private final Store store;
  private final List<Document> topic = new ArrayList<>();
  private final List<Indexer> zombies = new ArrayList<>();
  private Indexer owner = new Indexer();
  private Reader reader;
  private int indexed;
  private int served;

  IndexModel(Seed seed, Set<Rule> off) {
    this.random = new Random(seed.random().nextLong());
    this.off = off;
    this.numeric = random.nextBoolean();
    this.store = new Store(numeric && !off.contains(Rule.TYPED_ORDER) ? "number" : "text");
    this.reader = new Reader();
  }

  void run() {
    int keys = pick(List.of(1, 2, 5));
    int pace = pick(List.of(2, 8, 25));
    double kills = pick(List.of(0.0, 0.1, 0.3));
    for (int left = random.nextInt(5, 31); left > 0; left--) {
      write(random.nextInt(keys));
      int favoured = random.nextInt(4);
      for (int steps = random.nextInt(pace); steps > 0; steps--) {
        step(random.nextBoolean() ? favoured : random.nextInt(4));
      }
      if (random.nextDouble() < kills) {
        if (random.nextBoolean()) {
          zombies.add(owner);
        }
        owner = new Indexer();
      }
    }
    while (indexed < topic.size()
        || served < topic.size()
        || zombies.stream().anyMatch(zombie -> !zombie.steps.isEmpty())) {
      step(random.nextInt(4));
    }
    Reader last = new Reader();
    reader = last;
    while (reader == last) {
      reader.step();
    }
    long entries = latest(topic).values().stream().filter(IndexModel::hasEntry).count();
    require(store.entries().count() == entries, "entries are stale or missing");
  }

  private void write(int id) {
    String by = random.nextInt(4) == 0 ? null : pick(List.of("x", "x", "y"));
    String value = random.nextInt(8) == 0 ? null : value();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("by", by);
    fields.put("value", value);
    String json = new String(JsonValues.write(fields), StandardCharsets.UTF_8);
    topic.add(
        random.nextInt(7) == 0
            ? new Document(id, null, null, null)
            : new Document(id, by, value, json));
  }

  private void step(int role) {
    if (role == 0) {
      owner.step();
    } else if (role == 1) {
      reader.step();
    } else if (role == 2 && served < topic.size()) {
      Document next = topic.get(served++);
      store.documents.put(next.key(), next.json);
    } else if (role == 3 && !zombies.isEmpty() && random.nextInt(3) == 0) {
      pick(zombies).step();
    }
  }

  private final class Store extends MemoryIndex {
    /** The reader's next call, which takes effect when it is run. */
    private Runnable call;

    private List<Key> fetched = List.of();

    Store(String type) {
      super("[{name: i, by: by, orderBy: {value: " + type + "}}]");
    }

    @Override
    byte[] place(String sortKey) {
      int end = sortKey.indexOf('\0');
      if (off.contains(Rule.KEY_IN_ENTRY) && end >= 0) {
        return super.place(sortKey.substring(0, sortKey.endsWith("\0") ? end + 1 : end));
      }
      return super.place(off.contains(Rule.ESCAPE) ? sortKey.replace("\1" + "0", "\0") : sortKey);
    }

    @Override
    boolean replaces(RowWrite next, RowWrite old) {
      return (off.contains(Rule.VERSIONED_ENTRIES) && !next.sortKey().isEmpty())
          || super.replaces(next, old);
    }

    @Override
    public CompletableFuture<MultiScanResponse> multiScan(MultiScanRequest request) {
      fetched = List.of();
      return later(() -> super.multiScan(request).join());
    }

    @Override
    public CompletableFuture<MultiGetResponse> multiGet(MultiGetRequest request) {
      fetched = request.getKeysList();
      return later(() -> super.multiGet(request).join());
    }

    private <T> CompletableFuture<T> later(Supplier<T> read) {
      return CompletableFuture.supplyAsync(read, task -> call = task);
    }
  }

  /** The real indexer reads only before its first write, so its writes can be applied later. */
  private final class Indexer implements RowStore {
    private final Deque<Runnable> steps = new ArrayDeque<>();

    void step() {
      if (!steps.isEmpty()) {
        steps.remove().run();
      } else if (this == owner && indexed < topic.size()) {
        int end = Math.min(topic.size(), indexed + pick(List.of(1, 2, 9)));
        new RowIndexer(store.plan, this).index(List.of(batch(end)));
        steps.add(() -> indexed = this == owner ? end : indexed);
      }
    }

    private Changes batch(int end) {
      Map<RowId, RowState> latest = new LinkedHashMap<>();
      List<RowState> earlier = new ArrayList<>();
      for (int offset = indexed; offset < end; offset++) {
        Document document = topic.get(offset);
        var json = Optional.ofNullable(document.json).map(ByteString::copyFromUtf8);
        RowState row = store.plan.row(document.key(), offset + 1L, json);
        Optional.ofNullable(latest.put(row.row(), row)).ifPresent(earlier::add);
      }
      if (off.contains(Rule.SKIPPED_CHANGES)) {
        earlier.replaceAll(row -> new RowState(row.row(), row.version(), Optional.empty()));
      }
      return new Changes(List.copyOf(latest.values()), earlier, false);
    }

    @Override
    public Map<RowId, StoredRow> rows(Collection<RowId> ids) {
      Map<RowId, StoredRow> rows = store.rows(ids);
      if (off.contains(Rule.OWED)) {
        rows.replaceAll(
            (id, row) ->
                StoredRow.of(
                    row.version(),
                    row.json().orElse(ByteString.copyFromUtf8("~[null]")).toByteArray()));
      }
      return rows;
    }

    @Override
    public List<List<String>> referring(List<Referring> scans) {
      throw new AssertionError("the indexer follows no references");
    }

    @Override
    public void write(List<RowWrite> writes) {
      List<RowWrite> shuffled = new ArrayList<>(writes);
      Collections.shuffle(shuffled, random);
      shuffled.forEach(write -> steps.add(() -> store.write(List.of(write))));
    }
  }

  /** One query over all its pages. */
  private final class Reader {
    private final int since = Math.min(indexed, served);
    private final List<Document> found = new ArrayList<>();
    private final QueryRequest.Builder request =
        MemoryIndex.query("i")
            .addBy("x")
            .setReverse(random.nextBoolean())
            .setLimit(pick(List.of(1, 2, 9)));
    private CompletableFuture<FindResponse> page;

    Reader() {
      if (random.nextBoolean()) {
        request.setFrom(value());
      }
      if (random.nextBoolean()) {
        request.setTo(value());
      }
    }

    void step() {
      if (page == null) {
        store.fetched = List.of();
        try {
          page = store.page(request);
        } catch (ByssusException e) {
          throw new Wrong("the next page is refused: " + e.getMessage());
        }
      } else {
        store.call.run();
      }
      if (page.isDone()) {
        take(page.join());
        page = null;
      }
    }

    private void take(FindResponse response) {
      List<String> keys =
          off.contains(Rule.RECHECK)
              ? store.fetched.stream().map(key -> key.getPartitionKey().toStringUtf8()).toList()
              : response.getDocumentsList().stream().map(each -> each.getPartitionKey()).toList();
      Map<Integer, Document> current = latest(topic.subList(0, served));
      keys.stream()
          .map(key -> current.get(Integer.parseInt(key)))
          .filter(document -> document != null && document.json != null)
          .forEach(found::add);
      request.setPageToken(response.getNextPageToken());
      if (response.getNextPageToken().isEmpty()
          || (off.contains(Rule.TOKEN_FROM_SCAN) && keys.size() < request.getLimit())) {
        check();
        reader = new Reader();
      }
    }

    private void check() {
      require(found.stream().allMatch(this::matches), "a result does not match the query");
      Comparator<Document> order =
          Comparator.comparing(Document::value, Comparator.nullsLast(IndexModel.this::compare))
              .thenComparingInt(Document::id);
      for (int i = 1; i < found.size(); i++) {
        int sign = order.compare(found.get(i - 1), found.get(i));
        require(request.getReverse() ? sign > 0 : sign < 0, "results are out of order");
      }
      Set<Integer> changed = latest(topic.subList(since, topic.size())).keySet();
      for (Document document : latest(topic).values()) {
        require(
            changed.contains(document.id)
                || !matches(document)
                || Collections.frequency(found, document) == 1,
            "an unchanged document is missing");
      }
    }

    private boolean matches(Document document) {
      return hasEntry(document)
          && document.by.equals("x")
          && (document.value != null || !(request.hasFrom() || request.hasTo()))
          && (!request.hasFrom() || compare(document.value, request.getFrom()) >= 0)
          && (!request.hasTo() || compare(document.value, request.getTo()) < 0);
    }
  }

  private static boolean hasEntry(Document document) {
    return document.by != null;
  }

  private static Map<Integer, Document> latest(List<Document> changes) {
    Map<Integer, Document> latest = new HashMap<>();
    changes.forEach(document -> latest.put(document.id, document));
    return latest;
  }

  private int compare(String one, String other) {
    return numeric ? new BigDecimal(one).compareTo(new BigDecimal(other)) : one.compareTo(other);
  }

  private String value() {
    return pick(numeric ? NUMBERS : TEXTS);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new Wrong(otherwise);
    }
  }
}
