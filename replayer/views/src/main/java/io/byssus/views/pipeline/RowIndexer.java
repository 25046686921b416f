package io.byssus.views.pipeline;

import com.google.protobuf.ByteString;
import io.byssus.views.pipeline.RowStore.RowWrite;
import io.byssus.views.pipeline.RowStore.StoredRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Mirrors changed rows into the store, and finds the documents that they affect.
 *
 * <p>The steps of {@link #index} are to be taken in their order, and a batch counts as done only
 * after the last: whatever ends it before, it comes again, perhaps with other changes, and perhaps
 * while the earlier attempt still goes on elsewhere. {@code ViewModelTest} shows what goes wrong
 * where one of the rules is left out.
 */
public final class RowIndexer {
  private static final Optional<ByteString> PRESENT = Optional.of(ByteString.EMPTY);

  /** In JSON, a character takes up to six bytes. */
  private static final int MAX_OWED_CHARACTERS = 32 * 1_024;

  private final Links links;
  private final RowStore store;
  private final Optional<Joins> joins;

  /** Determines the references that are stored for a row. */
  public interface Links {
    /** The references of a row. */
    Set<Reference> references(int table, ByteString json);

    /** Reads {@link Reference#text}. */
    Reference reference(String text);
  }

  /** The references of a view's joins, which lead to the documents that must be notified. */
  private record Joins(ViewPlan plan, Notifications notifications, int pageSize) implements Links {
    @Override
    public Set<Reference> references(int table, ByteString json) {
      return plan.refers(table) ? plan.references(table, json) : Set.of();
    }

    @Override
    public Reference reference(String text) {
      return plan.reference(text);
    }
  }

  /**
   * A changed row.
   *
   * @param state as its last change left it
   * @param quiet see {@link Changes}
   * @param settled whether what it referred to is known to be in the store
   * @param existed whether the store had the row
   * @param now what it refers to
   * @param before what it referred to, as far as documents may still show it there
   */
  record Move(
      RowState state,
      boolean quiet,
      boolean settled,
      boolean existed,
      Set<Reference> now,
      Set<Reference> before) {
    /** What it refers to no more. */
    Set<Reference> gone() {
      Set<Reference> gone = new LinkedHashSet<>(before);
      gone.removeAll(now);
      return gone;
    }

    private boolean isDeleted() {
      return state.json().isEmpty();
    }
  }

  /**
   * An indexer.
   *
   * @param pageSize of the rows that refer to a changed one, so many are followed at once
   */
  public RowIndexer(ViewPlan plan, RowStore store, Notifications notifications, int pageSize) {
    this.joins = Optional.of(new Joins(plan, notifications, pageSize));
    this.links = joins.get();
    this.store = store;
  }

  /** An indexer that only maintains references, and notifies no documents. */
  public RowIndexer(Links links, RowStore store) {
    this.joins = Optional.empty();
    this.links = links;
    this.store = store;
  }

  /**
   * Some changes of one partition.
   *
   * @param latest the last change of each row
   * @param earlier the changes of these rows before it
   * @param quiet whether every document will be notified once the partition was read up to here, so
   *     that only deletions need to do it
   */
  public record Changes(List<RowState> latest, List<RowState> earlier, boolean quiet) {}

  /**
   * Indexes the changes of some partitions, each step for all at once; returns when their documents
   * are notified.
   */
  public void index(List<Changes> batches) {
    List<Move> moves = read(batches);
    for (Move move : moves) {
      if (owesTooMuch(move)) {
        store.write(move.gone().stream().map(gone -> write(move, gone, Optional.empty())).toList());
      }
    }
    store.write(writes(moves));
    joins.ifPresent(view -> view.notifications.send(affected(moves)));
    store.write(leftovers(moves));
  }

  /**
   * Whether a row could not list all the references that it gives up, as after many changes of an
   * indexed list. If no documents are notified, it is enough to delete them before the row changes.
   */
  private boolean owesTooMuch(Move move) {
    return joins.isEmpty()
        && !move.before.isEmpty()
        && move.gone().stream().mapToInt(gone -> gone.text().length()).sum() > MAX_OWED_CHARACTERS;
  }

  List<Move> read(List<Changes> batches) {
    Map<RowId, StoredRow> mirrored =
        store.rows(
            batches.stream().flatMap(batch -> batch.latest.stream()).map(RowState::row).toList());
    return batches.stream().flatMap(batch -> moves(batch, mirrored).stream()).toList();
  }

  /**
   * A change that is older than the mirrored row completes the newer change instead. Its writer may
   * have stopped before it notified the documents, and a wait relies on this batch's offsets.
   */
  private List<Move> moves(Changes batch, Map<RowId, StoredRow> mirrored) {
    List<RowState> latest = batch.latest;
    List<RowState> earlier = batch.earlier;
    long first =
        Math.min(
            latest.stream().mapToLong(RowState::version).min().orElse(0),
            earlier.stream().mapToLong(RowState::version).min().orElse(Long.MAX_VALUE));
    Map<RowId, Set<Reference>> skipped = new LinkedHashMap<>();
    for (RowState state : earlier) {
      skipped.computeIfAbsent(state.row(), row -> new LinkedHashSet<>()).addAll(references(state));
    }

    List<Move> moves = new ArrayList<>();
    for (RowState change : latest) {
      Optional<StoredRow> stored = Optional.ofNullable(mirrored.get(change.row()));
      long version = stored.map(StoredRow::version).orElse(0L);
      boolean overtaken = version > change.version();
      RowState state =
          overtaken ? new RowState(change.row(), version, stored.orElseThrow().json()) : change;
      Set<Reference> before = new LinkedHashSet<>(overtaken ? references(change) : Set.of());
      stored.ifPresent(
          found -> {
            before.addAll(references(state.row().table(), found.row().row()));
            if (version >= first) {
              // An earlier attempt wrote it, and may not have notified them.
              found.row().owed().forEach(text -> before.add(links.reference(text)));
            }
          });
      boolean settled = version < first && !skipped.containsKey(state.row());
      before.addAll(skipped.getOrDefault(state.row(), Set.of()));
      boolean existed = stored.flatMap(StoredRow::json).isPresent();
      moves.add(new Move(state, batch.quiet, settled, existed, references(state), before));
    }
    return moves;
  }

  /** Rows remember what is gone until a later change: until then it may not have been notified. */
  List<RowWrite> writes(List<Move> moves) {
    List<RowWrite> writes = new ArrayList<>();
    for (Move move : moves) {
      Set<Reference> gone = owesTooMuch(move) ? Set.of() : move.gone();
      List<String> owed = gone.stream().map(Reference::text).toList();
      writes.add(write(move, Optional.of(new MirroredRow(move.state.json(), owed).toValue())));
      for (Reference reference : move.now) {
        if (!move.settled || !move.before.contains(reference)) {
          writes.add(write(move, reference, PRESENT));
        }
      }
      gone.forEach(reference -> writes.add(write(move, reference, Optional.empty())));
      if (!move.isDeleted() && !(move.settled && move.existed)) {
        indexEntry(move, PRESENT).ifPresent(writes::add);
      }
    }
    return writes;
  }

  /** The documents that show the rows, or did. */
  Affected affected(List<Move> moves) {
    Joins view = joins.orElseThrow();
    DocumentSearch search = new DocumentSearch(view.plan, store, view.pageSize);
    for (Move move : moves) {
      if (!move.quiet || move.isDeleted()) {
        Set<Reference> references = new LinkedHashSet<>(move.now);
        references.addAll(move.before);
        search.add(move.state.row(), references);
      }
    }
    return search.run();
  }

  /**
   * A deleted row keeps its record until its documents are notified: a sweep that is repeated knows
   * only the rows that it finds in the store.
   */
  List<RowWrite> leftovers(List<Move> moves) {
    List<RowWrite> writes = new ArrayList<>();
    for (Move move : moves) {
      if (move.isDeleted()) {
        writes.add(write(move, Optional.empty()));
        indexEntry(move, Optional.empty()).ifPresent(writes::add);
      }
    }
    return writes;
  }

  private Optional<RowWrite> indexEntry(Move move, Optional<ByteString> value) {
    return joins.isPresent() && joins.get().plan.layout().keyIndex()
        ? KeyIndex.entry(move.state.row(), move.state.version(), value)
        : Optional.empty();
  }

  private Set<Reference> references(RowState state) {
    return references(state.row().table(), state.json());
  }

  private Set<Reference> references(int table, Optional<ByteString> json) {
    return json.map(row -> links.references(table, row)).orElse(Set.of());
  }

  private static RowWrite write(Move move, Optional<ByteString> value) {
    return new RowWrite(move.state.row(), "", move.state.version(), value);
  }

  private static RowWrite write(Move move, Reference reference, Optional<ByteString> value) {
    return new RowWrite(
        reference.row(),
        reference.link().text(reference.order(), move.state.row().key()),
        move.state.version(),
        value);
  }
}
